import { expect, test } from "vitest";
import { labConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

const withCluster = (cluster: object) => ({ ...labConfig, cluster: { ...labConfig.cluster, ...cluster } });
const volume = { name: "webhook", hostPath: "/etc/webhook", mountPath: "/etc/kubernetes/webhook" };

test("accepts valid extra volumes and environment variables", () => {
  const extraEnvs = { GOMEMLIMIT: "4GiB", "my.name-1": "", _x: "$(HOME)" };
  const component = { extraVolumes: [volume, { ...volume, name: "b", mountPath: "/b", pathType: "File" }], extraEnvs };
  const cluster = { apiServer: component, controllerManager: component, scheduler: component, etcd: { extraEnvs } };
  expect(problems(withCluster(cluster))).toEqual([]);
});

test.each([
  ["name", "Web_Hook", ["not a DNS label"]],
  ["name", "k8s-certs", ["built-in volume"]],
  ["name", "usr-share-ca-certificates", ["built-in volume"]],
  ["name", "security", ["built-in volume"]],
  ["name", "audit", ["built-in volume"]],
  ["hostPath", "etc/webhook", ["absolute path"]],
  ["hostPath", "/etc/../root", ["absolute path"]],
  ["hostPath", "", ["absolute path"]],
  ["mountPath", "/a:b", ["absolute path"]],
  ["mountPath", "/etc/kubernetes/pki/", ["overlaps", "/etc/kubernetes/pki"]],
  ["mountPath", "/etc//ssl/./certs/mine", ["overlaps", "/etc/ssl/certs"]],
  ["mountPath", "/", ["overlaps", "/etc/kubernetes/pki"]],
  [
    "pathType",
    "Anything",
    ["not allowed", "DirectoryOrCreate, Directory, FileOrCreate, File, Socket, CharDevice, BlockDevice"],
  ],
])("rejects an API server volume whose %s is %j", (key, value, keywords) => {
  expect(only(withCluster({ apiServer: { extraVolumes: [{ ...volume, [key]: value }] } }))).toMatch(
    problem(`cluster.apiServer.extraVolumes[0].${key}`, `"${value}"`, ...keywords),
  );
});

test("rejects two volumes with the same name or the same mount path", () => {
  const one = (change: object) =>
    only(withCluster({ scheduler: { extraVolumes: [volume, { ...volume, ...change }] } }));
  expect(one({ mountPath: "/other" })).toMatch(
    problem("cluster.scheduler.extraVolumes[1].name", '"webhook"', "already used by extraVolumes[0]"),
  );
  expect(one({ name: "other", mountPath: "/etc/kubernetes/webhook/" })).toMatch(
    problem(
      "cluster.scheduler.extraVolumes[1].mountPath",
      '"/etc/kubernetes/webhook/"',
      "already used by extraVolumes[0]",
    ),
  );
});

test("reserves a built-in volume's name and path only in the pods that mount it", () => {
  const kubeconfig = { ...volume, name: "kubeconfig", mountPath: "/etc/kubernetes/scheduler.conf" };
  expect(problems(withCluster({ apiServer: { extraVolumes: [kubeconfig] } }))).toEqual([]);
  const [, ...found] = problems(withCluster({ scheduler: { extraVolumes: [kubeconfig] } }));
  expect(found).toHaveLength(2);
  const audit = { ...volume, name: "audit", mountPath: "/var/log/kubernetes/audit" };
  const without = { apiServer: { extraVolumes: [audit] }, security: { audit: { enabled: false } } };
  expect(problems(withCluster(without))).toEqual([]);
});

test.each([
  ["apiServer", "A B", ['"A B"', "not a valid variable name"]],
  ["scheduler", "1A", ['"1A"', "not a valid variable name"]],
  ["etcd", "A=B", ['"A=B"', "not a valid variable name"]],
  ["etcd", "ETCD_MAX_WALS", ["etcd flag", "use extraArgs.max-wals"]],
  ["etcd", "ETCD_SNAPSHOT_COUNT", ["etcd flag", "use snapshotCount"]],
])("rejects the %s environment variable %j", (component, name, keywords) => {
  expect(only(withCluster({ [component]: { extraEnvs: { [name]: "1" } } }))).toMatch(
    problem(`cluster.${component}.extraEnvs.${name}`, ...keywords),
  );
});
