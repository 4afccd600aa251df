import { describe, expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/** A fake kubeadm that records its phase, and the etcd files that exist when it starts. */
const kubeadm = 'echo "$4" $(ls $there/input/there/etcd) >>$there/signed';

/** Runs bash lines on a machine that has these files in its PKI directory. */
const run = (lines: string, files: Record<string, string>) =>
  shell(`${lines}`, {
    libraries: ["shell/kube/node", "shell/kube/foreign", "control-plane/sign"],
    programs: { kubeadm },
    before: `PKI=$INPUT/there MANIFESTS=$there/manifests; mkdir -p $PKI/etcd`,
    input: {
      "pki/ca.crt": "the CA",
      "etcd-data-dir": "/nowhere/etcd\n",
      ...Object.fromEntries(Object.entries(files).map(([path, text]) => [`there/${path}`, text])),
    },
  });

test("rejects a machine that runs an unrelated etcd", () => {
  const check = (listening: string, lines = "") =>
    run(
      `NODE_ETCD_DATA=$there/data; NODE_SECURITY=$there/security; mkdir -p $NODE_ETCD_DATA/member; ${lines}
       ss() { echo "${listening}"; }; foreign_refuse_control_plane`,
      {},
    );
  expect(check("LISTEN 0 4096 *:2379").stderr).toMatch(/^error: \S+ runs an etcd .*not part of this cluster/);
  expect(check("").status).toBe(0);
  expect(check("LISTEN 0 4096 *:2379", "mkdir $NODE_SECURITY;").status).toBe(0);
});

test("rejects a machine that still has a different role", () => {
  const check = (role: string) =>
    run(
      `touch $STATE/${role}\ninstance_refuse_other_role "a node" etcd "a member of etcd" load-balancer "a balancer"`,
      {},
    );
  expect(check("member").status).toBe(0);
  expect(check("etcd").stderr).toMatch(/^error: \S+ is still a member of etcd\n/);
  expect(check("load-balancer").stderr).toMatch(/^error: \S+ is still a balancer\n/);
});

test("rejects a machine that joined under a different name, and gives the command for a manual reset", () => {
  const check = (own: string, ...reset: string[]) =>
    run(`instance_refuse_other_name "${own}" cp-2 "in a cluster" ${reset.join(" ")}`, {});
  expect(check("").status).toBe(0);
  expect(check("cp-2").status).toBe(0);
  expect(check("cp-1").stderr).toMatch(/ in a cluster .*cp-1\n[\s\S]*to do: remove cp-1 .* as cp-2\n$/);
  expect(check("cp-1", "'kubeadm reset'").stderr).toMatch(/to do: .*no longer exists.*'kubeadm reset'/);
});

test("rejects a CNI configuration that takes precedence over flannel's, if the cluster uses flannel", () => {
  const check = (namespaces: string, ...files: string[]) =>
    run(`find() { printf '%s\\n' ${files.join(" ")}; }\nnode_refuse_other_network ${namespaces}`, {});
  expect(check("kube-flannel,kube-system", "10-flannel.conflist", "87-podman.conflist").status).toBe(0);
  expect(check("kube-flannel", "10-flannel.conflist", "10-calico.conflist").stderr).toMatch(
    /10-calico\.conflist .*different CNI.* flannel/,
  );
  expect(check("kube-system", "05-cilium.conflist").status).toBe(0);
});

describe("kubeadm's files after a full disk", () => {
  test.each([
    ["finds an empty API server key", { "ca.crt": "the CA", "apiserver.key": "" }, 0],
    ["finds an API server certificate", { "apiserver.crt": "CERTIFICATE" }, 0],
    [
      "ignores the CA files that kubeadm-ha installed",
      { "ca.crt": "the CA", "ca.key": "", "etcd/ca.crt": "another" },
      1,
    ],
  ])("the check for an incomplete init or join %s", (_, files, expected) => {
    expect(run("node_has_traces", files).status).toBe(expected);
  });

  test("an empty CA certificate is not mistaken for the CA of a different cluster", () => {
    expect(run("foreign_refuse_cluster", { "ca.crt": "" }).status).toBe(0);
    expect(run("foreign_refuse_cluster", { "ca.crt": "other" }).stderr).toContain("different cluster");
  });

  test.each([
    ["missing", { "etcd/healthcheck-client.key": "KEY" }],
    ["empty", { "etcd/healthcheck-client.key": "KEY", "etcd/healthcheck-client.crt": "" }],
  ])("a join recreates the etcd client key pair if the certificate is %s", (_, files) => {
    const { status, read } = run("sign_etcd_client", files);
    expect([status, read("signed")]).toEqual([0, "etcd-healthcheck-client\n"]);
  });

  test("a join keeps a complete etcd client key pair", () => {
    const files = { "etcd/healthcheck-client.key": "KEY", "etcd/healthcheck-client.crt": "CERTIFICATE" };
    const { status, read } = run("sign_etcd_client", files);
    expect([status, read("signed")]).toEqual([0, ""]);
  });
});
