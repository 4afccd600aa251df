import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

const script = readFileSync(join(__dirname, "../../../../../components/control-plane/sign.sh"), "utf8");
const [signEtcdClient] = /^sign_etcd_client\(\) \{\n[\s\S]*?\n\}/m.exec(script) ?? [];

/** A machine with files that are there below its directory of certificates. */
const on = (lines: string, files: Record<string, string>) =>
  shell(`${lines}`, {
    libraries: ["shell/kube/node", "shell/kube/foreign"],
    before: `PKI=$INPUT/there MANIFESTS=$there/manifests; mkdir -p $PKI/etcd`,
    input: {
      "pki/ca.crt": "the CA",
      "etcd-data-dir": "/nowhere/etcd\n",
      ...Object.fromEntries(Object.entries(files).map(([path, text]) => [`there/${path}`, text])),
    },
  });

test("an etcd of others that runs there is refused, and keeps its data", () => {
  const asked = (listening: string, lines = "") =>
    on(
      `NODE_ETCD_DATA=$there/data; NODE_SECURITY=$there/security; mkdir -p $NODE_ETCD_DATA/member; ${lines}
       ss() { echo "${listening}"; }; foreign_refuse_control_plane`,
      {},
    );
  expect(asked("LISTEN 0 4096 *:2379").stderr).toMatch(/^error: an etcd runs on \S+ that is not this cluster's/);
  expect(asked("").status).toBe(0);
  expect(asked("LISTEN 0 4096 *:2379", "mkdir $NODE_SECURITY;").status).toBe(0);
});

test("one that has another role yet is refused", () => {
  const asked = (role: string) =>
    on(
      `touch $STATE/${role}\ninstance_refuse_other_role "a node" etcd "a member of etcd" load-balancer "a balancer"`,
      {},
    );
  expect(asked("member").status).toBe(0);
  expect(asked("etcd").stderr).toMatch(/^error: \S+ is a member of etcd yet\n/);
  expect(asked("load-balancer").stderr).toMatch(/^error: \S+ is a balancer yet\n/);
});

test("one that is there by another name is refused, with what resets it where nobody has its list", () => {
  const asked = (own: string, ...reset: string[]) =>
    on(`instance_refuse_other_name "${own}" cp-2 "in a cluster" ${reset.join(" ")}`, {});
  expect(asked("").status).toBe(0);
  expect(asked("cp-2").status).toBe(0);
  expect(asked("cp-1").stderr).toMatch(/ is in a cluster as cp-1\n[\s\S]*then add it as cp-2\n$/);
  expect(asked("cp-1", "'kubeadm reset'").stderr).toMatch(
    /; if nobody has that list any more: 'kubeadm reset' there\n$/,
  );
});

test("files of another network are refused where containerd would take them for flannel's", () => {
  const asked = (namespaces: string, ...files: string[]) =>
    on(`find() { printf '%s\\n' ${files.join(" ")}; }\nnode_refuse_other_network ${namespaces}`, {});
  expect(asked("kube-flannel,kube-system", "10-flannel.conflist", "87-podman.conflist").status).toBe(0);
  expect(asked("kube-flannel", "10-flannel.conflist", "10-calico.conflist").stderr).toMatch(
    /10-calico\.conflist on \S+ is of another network, and comes before flannel's\n/,
  );
  expect(asked("kube-system", "05-cilium.conflist").status).toBe(0);
});

describe("what a full disk left of kubeadm's files", () => {
  test.each([
    ["the API server's key, empty", { "ca.crt": "the CA", "apiserver.key": "" }, 0],
    ["the API server's certificate", { "apiserver.crt": "whole" }, 0],
    ["nothing but what came from here", { "ca.crt": "the CA", "ca.key": "", "etcd/ca.crt": "another" }, 1],
  ])("is a trace of it: %s", (_, files, expected) => {
    expect(on("node_has_traces", files).status).toBe(expected);
  });

  test("is no other cluster's CA", () => {
    expect(on("foreign_refuse_cluster", { "ca.crt": "" }).status).toBe(0);
    expect(on("foreign_refuse_cluster", { "ca.crt": "other" }).stderr).toContain("belongs to another cluster");
  });

  test.each([
    ["a key alone", { "etcd/healthcheck-client.key": "KEY" }],
    ["an empty certificate", { "etcd/healthcheck-client.key": "KEY", "etcd/healthcheck-client.crt": "" }],
  ])("is made again by a join, which asks etcd with it: %s", (_, files) => {
    const kubeadm = "logged() { shift; ls $PKI/etcd; echo asked; }";
    expect(on(`${kubeadm}\n${signEtcdClient}\nsign_etcd_client`, files).stdout).toBe("asked\n");
  });

  test("a pair that is whole stays", () => {
    const files = { "etcd/healthcheck-client.key": "KEY", "etcd/healthcheck-client.crt": "CERTIFICATE" };
    expect(on(`logged() { echo asked; }\n${signEtcdClient}\nsign_etcd_client`, files).stdout).toBe("");
  });
});
