import { expect, test } from "vitest";
import { report } from "../../../../cli/lib/health/report";
import { printable } from "../../../../cli/lib/output";
import { listMachines, versionOf } from "../../../../cli/status/records";
import { colours, plain, screen } from "../../../../cli/status/screen";
import { found, kill, whole } from "../../../support/healthy-cluster";

test("the screen of a healthy cluster", () => {
  expect(screen(report(whole()), plain)).toMatchSnapshot();
});

test("the screen with one control-plane node down is the same with and without colours", () => {
  const { facts } = found((cluster) => kill(cluster, "cp-2"));
  const text = screen(report(facts), plain);
  expect(text).toMatchSnapshot();
  const coloured = screen(report(facts), colours);
  expect(coloured).toContain("\u001b[1;33m");
  // biome-ignore lint/suspicious/noControlCharactersInRegex: matches ANSI escape sequences
  expect(coloured.replaceAll(/\u001b\[[\d;]*m/g, "")).toBe(text);
});

test("with many workers, the table lists only the workers that have findings", () => {
  const { facts } = found((cluster) => {
    for (let i = 2; i < 40; i++) {
      const name = `worker-${i}`;
      cluster.listed = [...cluster.listed, { name, role: "worker", address: `10.0.1.${i}` }];
      cluster.machines[name] = cluster.machines["worker-1"];
      cluster.api.nodes.push({
        ...cluster.api.nodes[3],
        name,
        ready: i !== 7,
        conditions: i === 7 ? ["no network"] : [],
      });
    }
  });
  const text = screen(report(facts), plain);
  expect(text).toContain("worker-7");
  expect(text).toContain("and 38 more workers");
  expect(text.split("\n").length).toBeLessThan(25);
});

test("an etcd member outside the quorum is reported as not healthy, not as a follower", () => {
  const { facts } = found((cluster) => Object.assign(cluster.machines["cp-1"].etcd ?? {}, { healthy: false }));
  expect(report(facts).machines[0].etcd).toBe("not healthy");
});

test("the JSON output keeps the format that scripts rely on", () => {
  expect(JSON.stringify(report(whole()), null, 2)).toMatchSnapshot();
});

test("without a stack, the machine list comes from the cluster's own records", () => {
  const { api } = whole();
  const configuration = "kubernetesVersion: v1.36.3\netcd:\n  external:\n    endpoints: ['https://10.0.0.21:2379']\n";
  const records = { ...api, configuration, admitted: ["cp-1", "worker-1"] };
  expect(listMachines(records, ["lb-1"])).toEqual([
    { name: "cp-1", role: "control-plane", address: "10.0.0.11" },
    { name: "worker-1", role: "worker", address: "10.0.0.31" },
    { name: "10.0.0.21", role: "etcd", address: "10.0.0.21" },
    { name: "lb-1", role: "load-balancer", address: "lb-1" },
  ]);
  expect(versionOf(records)).toBe("1.36.3");
});

test("control characters in text from a machine do not reach the terminal", () => {
  const { facts } = found((cluster) => {
    cluster.api.nodes[1].ready = false;
    cluster.api.nodes[1].conditions = ["\u001b[8mKubeletNotReady\r\u009b2J"];
  });
  const text = screen(printable(report(facts)), plain);
  expect(text).toContain("[8mKubeletNotReady2J");
  expect(text).not.toMatch(/[^\P{Cc}\n]/u);
});
