import { expect, test } from "vitest";
import { parse } from "yaml";
import { labFacts, staticConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { recordGraph } from "../../../../support/pulumi/graph";

// An etcd that is somebody else's.

const etcdEndpoints = ["https://192.0.2.41:2379", "https://[2001:db8::42]:2379"];
const certificates = { mode: "kubeadm" };
const configured = (more: object) => ({ ...staticConfig, cluster: { ...staticConfig.cluster, ...more } });

test("it is taken in the mode in which control planes share what they need for it", () => {
  expect(problems(configured({ etcdEndpoints, certificates }))).toEqual([]);
  expect(only(configured({ etcdEndpoints }))).toMatch(/^cluster\.certificates\.mode: has to be kubeadm/);
});

test("nothing is configured of it here, and it is no machine of the cluster", () => {
  const wrong = configured({
    etcdEndpoints: ["192.0.2.41:2379", "https://192.0.2.42", "http://192.0.2.43:2379", "https://a:2379/v3"],
    certificates,
    etcd: { snapshotCount: 5000 },
    backup: {},
    patches: [{ target: "etcd", patch: "{}" }],
  });
  expect(problems(wrong).join("\n")).toMatchInlineSnapshot(`
    "the configuration has 7 problems; nothing was touched:
      cluster.backup: is for an etcd of the cluster's own; with etcdEndpoints it is yours to see to
      cluster.etcd: is for an etcd of the cluster's own; with etcdEndpoints it is yours to see to
      cluster.etcdEndpoints[0]: "192.0.2.41:2379" is not of the form https://host:port
      cluster.etcdEndpoints[1]: "https://192.0.2.42" is not of the form https://host:port
      cluster.etcdEndpoints[2]: "http://192.0.2.43:2379" is not of the form https://host:port
      cluster.etcdEndpoints[3]: "https://a:2379/v3" is not of the form https://host:port
      cluster.patches[0]: is for an etcd of the cluster's own; with etcdEndpoints it is yours to see to"
  `);
  expect(problems(configured({ etcdEndpoints: [], certificates })).join("\n")).toMatchInlineSnapshot(`
    "the configuration has 1 problem; nothing was touched:
      cluster.etcdEndpoints: has none; expected: each member, or leave it out"
  `);
});

test("API servers are told of it, and no control plane has a member", async () => {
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
