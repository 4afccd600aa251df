import { expect, test } from "vitest";
import { parse } from "yaml";
import { labFacts, staticConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { recordGraph } from "../../../../support/pulumi/graph";
import { problem, report } from "./expected";

// `etcdEndpoints` points the cluster at an existing etcd that the user manages.

const etcdEndpoints = ["https://192.0.2.41:2379", "https://[2001:db8::42]:2379"];
const certificates = { mode: "kubeadm" };
const configured = (more: object) => ({ ...staticConfig, cluster: { ...staticConfig.cluster, ...more } });

test("etcdEndpoints requires certificates.mode kubeadm", () => {
  expect(problems(configured({ etcdEndpoints, certificates }))).toEqual([]);
  expect(only(configured({ etcdEndpoints }))).toMatch(problem("cluster.certificates.mode", "must be kubeadm"));
});

test("rejects malformed URLs, an empty list, and options that apply only to a managed etcd", () => {
  const wrong = configured({
    etcdEndpoints: ["192.0.2.41:2379", "https://192.0.2.42", "http://192.0.2.43:2379", "https://a:2379/v3"],
    certificates,
    etcd: { snapshotCount: 5000 },
    backup: {},
    patches: [{ target: "etcd", patch: "{}" }],
  });
  const notApplicable = (key: string) => problem(`cluster.${key}`, "does not apply with etcdEndpoints");
  const malformed = (i: number, url: string) => problem(`cluster.etcdEndpoints[${i}]`, `"${url}"`, "https://host:port");
  expect(problems(wrong)).toEqual(
    report([
      notApplicable("backup"),
      notApplicable("etcd"),
      malformed(0, "192.0.2.41:2379"),
      malformed(1, "https://192.0.2.42"),
      malformed(2, "http://192.0.2.43:2379"),
      malformed(3, "https://a:2379/v3"),
      notApplicable("patches[0]"),
    ]),
  );
  expect(problems(configured({ etcdEndpoints: [], certificates }))).toEqual(
    report([problem("cluster.etcdEndpoints", "empty")]),
  );
});

test("configures the API servers with the etcd endpoints, and runs no stacked etcd member", async () => {
  labFacts();
  const graph = await recordGraph({ config: configured({ etcdEndpoints, certificates }), stack: "prod" });
  const { clear } = graph.find(({ name, type }) => name === "prod-cp-2-join" && type.startsWith("command:")) ?? {};
  const [, , cluster] = /kubeadm\.yaml <<'(end_\w+)'\n([\s\S]*?)\1/.exec(`${clear?.stdin}`) ?? [];
  const documents = cluster.split("---\n").map((text) => parse(text));
  expect(documents.find(({ kind }) => kind === "ClusterConfiguration").etcd).toEqual({
    external: {
      endpoints: etcdEndpoints,
      caFile: "/etc/kubernetes/pki/etcd/ca.crt",
      certFile: "/etc/kubernetes/pki/apiserver-etcd-client.crt",
      keyFile: "/etc/kubernetes/pki/apiserver-etcd-client.key",
    },
  });
  expect(`${clear?.stdin}`).not.toContain("/etcd-data-dir");
});
