import { describe, expect, test } from "vitest";
import { initConfiguration } from "../../../../components/kubeadm/configuration";
import { Elsewhere } from "../../../support/shell/elsewhere";
import { memberLine, members } from "../../../support/shell/leaver";
import { type ShellRun, shell } from "../../../support/shell/shell";

// The snapshot of this file is the only place that pins the exact wording of script errors. Other tests assert only the
// values and the kind of problem. This file also covers errors in docs/troubleshooting.md that no other test causes.

interface Result {
  status: number | null;
  stderr: string;
  /** The stderr text that starts at "error:", without the path of the temporary directory. */
  error: string;
}

const hostname = "echo machine-1";
const findError = (stderr: string) => /^error: [\s\S]*/m.exec(stderr)?.[0] ?? "";

/** Runs bash `lines` with a fixed host name. */
function run(lines: string, options: ShellRun): Result {
  const { status, stderr, there } = shell(lines, { ...options, programs: { hostname, ...options.programs } });
  return { status, stderr, error: findError(stderr).replaceAll(there, "<sandbox>") };
}

/** A fake machine that is prepared to become a node, with the input for an init or a join. */
function preparedMachine(programs: Record<string, string> = {}): Elsewhere {
  const machine = new Elsewhere({ hostname, kubeadm: "", kubectl: "", etcdctl: "", curl: "", sync: "", ...programs });
  machine.write("/etc/sysctl.d/90-kubeadm-ha.conf", "");
  machine.input("software/way", "preinstalled\n");
  for (const name of [
    "kubeadm.yaml",
    "peers",
    "discovery.conf",
    "pki/ca.crt",
    "pki/ca.key",
    "security/encryption.yaml",
  ])
    machine.input(name, "\n");
  return machine;
}

/** Runs a whole script for this node. */
function runScript(machine: Elsewhere, script: string, node: string): Result {
  const { status, stderr } = machine.step(script, [node, ""]);
  return { status, stderr, error: findError(stderr).replaceAll(machine.root, "") };
}

function expectFailure({ status, stderr, error }: Result): void {
  expect(status, stderr).toBe(1);
  expect(error, stderr).not.toBe("");
  expect(error).toMatchSnapshot();
}

describe("software installation", () => {
  const bundle = (source: string, before: string) =>
    run("bundle_use", {
      libraries: ["shell/software/bundle"],
      input: { "software/bundle.env": `SOURCE=${source}\nSHA256=${"0".repeat(64)}\n` },
      before,
    });

  test("reports a missing bundle", () => {
    expectFailure(bundle("/nowhere", ""));
  });

  test("rejects a bundle that does not match the configured checksum", () => {
    expectFailure(bundle('"$there"', 'echo "0 bin/kubeadm" >"$there/SHA256SUMS"'));
  });

  const check = (programs: Record<string, string>, lines = "") =>
    run(`${lines}software_check 1.36.3`, {
      libraries: ["shell/software/install"],
      input: { "software/way": "preinstalled\n" },
      programs,
    });

  test("lists the missing binaries in mode preinstalled", () => {
    expectFailure(check({}, "command() { return 1; }; "));
  });

  test("rejects a kubeadm that does not have the configured version", () => {
    const all = "kubelet kubectl containerd containerd-shim-runc-v2 ctr runc etcdctl".split(" ");
    expectFailure(check({ ...Object.fromEntries(all.map((name) => [name, ""])), kubeadm: "echo v1.35.1" }));
  });

  test("rejects a preinstalled containerd that does not respond or has no working CRI plugin", () => {
    const all = "kubelet kubectl containerd containerd-shim-runc-v2 runc etcdctl systemctl".split(" ");
    const found = (ctr: string) =>
      check({ ...Object.fromEntries(all.map((name) => [name, ""])), kubeadm: "echo v1.36.3", ctr });
    const plugins = (line: string) => found(`[ "$3" = version ] || echo '${line}'`);
    expectFailure(found("exit 1"));
    for (const line of ["io.containerd.grpc.v1  content  -  ok", "io.containerd.grpc.v1  cri  linux/amd64  error"])
      expectFailure(plugins(line));
    expect(plugins("io.containerd.grpc.v1     cri      linux/amd64    ok    ").status).toBe(0);
  });

  test("shows kubeadm's error if the images cannot be pulled", () => {
    const cause = "failed to pull image: x509: certificate signed by unknown authority";
    const result = run("images_pull 1.36.3", {
      libraries: ["shell/software/images"],
      input: { "software/images.env": "IMAGE_REPOSITORY=registry.example.com/k8s\nETCD_TAG=3.6.16-0\n" },
      programs: {
        kubeadm: `[ "$3" = list ] && echo registry.example.com/k8s/pause:3.10.2 || { echo '${cause}' >&2; exit 1; }`,
        ctr: "",
      },
    });
    expectFailure(result);
    expect(result.stderr).toContain(`  | ${cause}\nerror: `);
  });
});

describe("the first control-plane node", () => {
  const node = { libraries: ["shell/kube/node", "shell/kube/foreign"], before: "PKI=$there/pki; mkdir -p $there/pki" };

  test("reports a missing CA key", () => {
    const result = run("NODE_KEPT=$there/kept; node_place_shared", {
      ...node,
      input: { "pki/ca.crt": "CA\n", "etcd-endpoints": "https://a:2379\n" },
    });
    expectFailure(result);
  });

  test("rejects a pod or Service CIDR that overlaps a route of the machine", () => {
    const options = { podCidr: "172.17.0.0/16,fd00:10:244::/56", serviceCidr: "10.96.0.0/12,fd00:10:96::/112" };
    const text = initConfiguration({ name: "cp-1", address: "10.0.0.11" }, "10.0.0.10:6443", {
      kubernetesVersion: "1.36.3",
      ...options,
    });
    const refuse = (range: string) =>
      run('ranges_refuse_taken "$INPUT/kubeadm.yaml"', {
        libraries: ["shell/kube/ranges"],
        input: { "kubeadm.yaml": text },
        programs: { ip: `[ "$*" != "${range}" ] || echo "172.17.0.0/16 dev docker0 proto kernel scope link "` },
      });
    expect(refuse("none").status).toBe(0);
    expectFailure(refuse("-4 route show root 172.17.0.0/16"));
    expectFailure(refuse("-6 route show root fd00:10:96::/112"));
  });

  test("rejects a machine of a different cluster", () => {
    const result = run('echo other >"$PKI/ca.crt"; foreign_refuse_cluster', {
      ...node,
      input: { "pki/ca.crt": "CA\n" },
    });
    expectFailure(result);
  });

  test("rejects an existing cluster that is not in the Pulumi state", () => {
    const machine = preparedMachine({ etcdctl: "echo a1, started, cp-1; echo b2, started, cp-2" });
    machine.input("etcd-data-dir", `${machine.root}/var/lib/etcd\n`);
    for (const name of ["apiserver.crt", "etcd/healthcheck-client.crt"])
      machine.write(`/etc/kubernetes/pki/${name}`, "");
    expectFailure(runScript(machine, "control-plane/init.sh", "cp-1"));
    expect(machine.read("calls")).not.toContain("kubeadm reset");
  });

  test("shows the end of the log if kubeadm init fails", () => {
    const kubeadm = "echo '[ERROR NumCPU]: too few' >&2; exit 1";
    const result = runScript(preparedMachine({ kubeadm }), "control-plane/init.sh", "cp-1");
    expectFailure(result);
    expect(result.stderr).toContain("  | [ERROR NumCPU]: too few\nerror: ");
  });
});

describe("a worker join", () => {
  test("shows the end of the log if kubeadm join fails", () => {
    const machine = preparedMachine({
      kubeadm: "[ $1 != version ] || exec echo v1.36.3; echo 'error execution phase preflight' >&2; exit 1",
      kubectl: "[[ $* != *kubeadm-config* ]] || printf '\\nkubernetesVersion: v1.36.3\\n'",
    });
    const result = runScript(machine, "workers/join.sh", "node-1");
    expectFailure(result);
    expect(result.stderr).toContain("  | error execution phase preflight\nerror: ");
  });

  test.each([
    ["10.0.0.2 node-1", true],
    ["10.0.0.21 node-1", false],
    ["", false],
  ])("repeats the certificate request if the old Node has the addresses '%s': %s", (addresses, repeats) => {
    const machine = preparedMachine({
      kubeadm: "[ $1 != version ] || exec echo v1.36.3; install -D /dev/null $there/root/etc/kubernetes/pki/ca.crt",
      kubectl: `case $* in
        *kubeadm-config*) printf '\\nkubernetesVersion: v1.36.3\\n' ;;
        *status.addresses*) echo "${addresses}" ;;
        *.reason*) echo True ;;
        *"get csr"*) echo csr-1 refused ;;
      esac`,
      systemctl: '[ "$*" != "restart kubelet" ] || echo x >$there/root/var/lib/kubelet/pki/kubelet-server-current.pem',
    });
    for (const folder of ["/run", "/var/lib/kubelet/pki"]) machine.mkdir(folder);
    machine.write("/var/lib/kubelet/config.yaml", "serverTLSBootstrap: true\n");
    machine.input("address", "10.0.0.21\n");
    const { stderr } = machine.step("workers/join.sh", ["node-1", "NodeOnly"]);
    expect(stderr).toContain(repeats ? "node-1 is ready" : "csr-1 was refused");
  });

  test("rejects a machine that is a control-plane node", () => {
    const machine = preparedMachine();
    machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "");
    expectFailure(runScript(machine, "workers/join.sh", "node-1"));
  });
});

test("shows kubeadm's error if it rejects the new settings in a rollout", () => {
  const result = run("rollout_kubeadm control-plane all --config x", {
    libraries: ["rollout/rollout"],
    before: "PKI=$there/pki",
    programs: { kubeadm: "echo 'error applying patches' >&2; exit 1" },
  });
  expectFailure(result);
  expect(result.stderr).toContain("  | error applying patches\nerror: ");
});

test("rejects a different CA on the load balancer of a running cluster", () => {
  const socat = "cat >/dev/null; echo '1 control-planes 1 cp-1 192.0.2.11 2 0'";
  const machine = new Elsewhere({ hostname, socat, curl: "exit 60" });
  machine.write("/etc/haproxy/kubernetes-ca.crt", "former\n");
  machine.input("ca.crt", "CA\n");
  const result = machine.run(["load-balancer/haproxy"], "haproxy_refuse_other_ca");
  expectFailure({ ...result, error: findError(result.stderr) });
});

describe("a load balancer with a virtual IP", () => {
  const interfaceOf = (addresses: string) =>
    run('keepalived_interface 192.0.2.200 ""', {
      libraries: ["load-balancer/keepalived"],
      input: { address: "192.0.2.7\n" },
      programs: { ip: `[[ $* == *route* ]] || echo '${addresses}'` },
    });

  test("fails if its own address is not on a network interface", () => {
    expectFailure(interfaceOf("2: eth0    inet 10.0.0.7/24 brd 10.0.0.255 scope global eth0"));
  });

  const taken = (hardware: Record<string, string>, curl = "exit 35") =>
    run("keepalived_refuse_taken 192.0.2.200 eth0 eth0", {
      libraries: ["load-balancer/keepalived"],
      input: { "keepalived.conf": "  unicast_peer {\n    192.0.2.8\n  }\n", "ca.crt": "CA\n" },
      programs: {
        timeout: "exit 1",
        curl,
        ip: `case $4 in ${Object.entries(hardware)
          .map(([address, mac]) => `${address}) echo "${address} lladdr ${mac} REACHABLE" ;;`)
          .join(" ")} esac`,
      },
    });

  test("rejects a virtual IP that an unrelated machine uses", () => {
    expectFailure(taken({ "192.0.2.200": "aa:bb", "192.0.2.8": "cc:dd" }));
  });

  test("accepts a virtual IP that is unused, or held by its peer or by a load balancer of this cluster", () => {
    const accepted = { status: 0, stderr: "" };
    expect(taken({ "192.0.2.8": "cc:dd" })).toMatchObject(accepted);
    expect(taken({ "192.0.2.200": "cc:dd", "192.0.2.8": "cc:dd" })).toMatchObject(accepted);
    expect(taken({ "192.0.2.200": "aa:bb", "192.0.2.8": "cc:dd" }, "exit 0")).toMatchObject(accepted);
  });

  test("rejects a virtual IP outside of its subnet", () => {
    expectFailure(interfaceOf("2: eth0    inet 192.0.2.7/25 brd 192.0.2.127 scope global eth0"));
  });
});

describe("etcd", () => {
  test("reports the state of each member if a removal would lose quorum", () => {
    const etcdctl = `case $* in
      *" member list "*) cat $there/input/members ;;
      *10.0.0.13*" endpoint health") exit 1 ;;
    esac`;
    expectFailure(
      run('DEADLINE=0; etcd_remove b2 "the member cp-2"', {
        libraries: ["shell/etcd/lock"],
        input: { members: members.map(memberLine).join("") },
        programs: { etcdctl },
      }),
    );
  });

  test("reports etcd's error if the lock cannot be acquired", () => {
    const etcdctl = 'echo "Error: context deadline exceeded" >&2; exit 1';
    expectFailure(run("etcd_hold 20", { libraries: ["shell/etcd/lock"], programs: { etcdctl } }));
  });
});

test("rejects a change to an immutable setting", () => {
  expectFailure(
    run('applied_compare "podSubnet: 10.244.0.0/16" "podSubnet: 10.9.0.0/16"', {
      libraries: ["shell/kube/applied-config"],
    }),
  );
});

test("reports an API endpoint name that does not resolve", () => {
  expectFailure(
    run("sleep() { SECONDS=$((SECONDS + 30)); }; resolver_await api.example.com", {
      libraries: ["host/resolver"],
      programs: { getent: "exit 2" },
    }),
  );
});
