import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { textOf } from "../support/docs";
import { root } from "../support/place";
import { output } from "../support/process";

const rules = "examples/prometheus/alerts.yaml";
const hour = 3600;
const now = 26 * hour;
const healthy = {
  backup_failed: 0,
  backup_last_success_timestamp_seconds: now - 12 * hour,
  certificate_renewal_failed: 0,
  certificate_expiry_timestamp_seconds: now + 22 * 24 * hour,
};
let promtool: string;

beforeAll(async () => {
  promtool = (await output([join(root, "test/support/promtool.sh")], { deadline: 600 })).trim();
});

test("the rules are valid, and use exactly the documented metrics", async () => {
  expect(await output([promtool, "check", "rules", join(root, rules)])).toContain("SUCCESS");
  const names = (text: string) => new Set(text.match(/kubeadm_ha_(backup|certificate)_\w+/g));

  expect(names(textOf(rules))).toEqual(names(textOf("docs/reference/files.md")));
});

test.each([
  [{}, []],
  [{ backup_failed: 1 }, ["BackupFailed"]],
  [{ backup_last_success_timestamp_seconds: now - 14 * hour }, ["BackupOverdue"]],
  [{ backup_failed: 1, backup_last_success_timestamp_seconds: 0 }, ["BackupFailed", "BackupOverdue"]],
  [{ certificate_renewal_failed: 1 }, ["CertificateRenewalFailed"]],
  [{ certificate_expiry_timestamp_seconds: now + 20 * 24 * hour }, ["CertificateExpiring"]],
  [{ certificate_expiry_timestamp_seconds: now - hour }, ["CertificateExpiring"]],
  [{ backup_failed: null }, ["MetricsMissing"]],
  [{ certificate_expiry_timestamp_seconds: null }, ["MetricsMissing"]],
])("the metrics %j fire %j", async (change, alerts) => {
  const input_series = Object.entries({ ...healthy, ...change })
    .filter(([, value]) => value !== null)
    .map(([name, value]) => ({ series: `kubeadm_ha_${name}{instance="cp-1"}`, values: `${value}+0x${now / 60}` }));
  const firing = {
    expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: `${now}s`,
    exp_samples: alerts.map((name) => ({ labels: `{alertname="KubeadmHa${name}"}`, value: 1 })),
  };
  const file = join(mkdtempSync(join(tmpdir(), "alerts-")), "test.yaml");
  const tests = [{ interval: "1m", input_series, promql_expr_test: [firing] }];
  writeFileSync(file, stringify({ rule_files: [join(root, rules)], tests }));
  expect(await output([promtool, "test", "rules", file])).toContain("SUCCESS");
});
