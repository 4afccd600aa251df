import { describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { clientUrl, etcdUnit } from "../../../../components/etcd/unit";
import { initConfiguration } from "../../../../components/kubeadm/configuration";
import { tuningFlags } from "../../../../components/kubeadm/etcd-flags";
import { AutoCompactionMode, type EtcdOptions } from "../../../../components/kubeadm/etcd-options";
import { shell } from "../../../support/shell/shell";

const everything: EtcdOptions = {
  heartbeatInterval: 250,
  electionTimeout: 2500,
  quotaBackendBytes: 8589934592,
  autoCompactionMode: AutoCompactionMode.Periodic,
  autoCompactionRetention: "8h",
  snapshotCount: 50000,
  dataDir: "/data/etcd",
  extraArgs: { "log-level": "warn", "experimental-x": '50% of "$HOME" \\' },
};

test("renders a member's systemd unit, with defaults and with every option set", () => {
  expect(etcdUnit({ name: "etcd-1", address: "10.0.0.21" })).toMatchSnapshot();
  expect(etcdUnit({ name: "etcd-1", address: "2001:db8::21" }, everything)).toMatchSnapshot();
});

test("escapes special characters in a member's environment variables", () => {
  const unit = etcdUnit(
    { name: "etcd-1", address: "10.0.0.21" },
    { extraEnvs: { GOMEMLIMIT: "2GiB", A: '50% of "$HOME" \\' } },
  );
  expect(unit).toContain('\nEnvironment="A=50%% of \\"$HOME\\" \\\\"\nEnvironment="GOMEMLIMIT=2GiB"\n');
});

test("a member with a DNS name listens on all addresses, because etcd cannot bind to a name", () => {
  const unit = etcdUnit({ name: "etcd-1", address: "etcd-1.example.com" });
  expect(unit).toContain("--listen-peer-urls=https://0.0.0.0:2380 ");
  expect(unit).toContain("--listen-client-urls=https://0.0.0.0:2379 ");
  expect(unit).toContain("--advertise-client-urls=https://etcd-1.example.com:2379 ");
});

test("a client URL has brackets around an IPv6 address", () => {
  expect(clientUrl({ name: "a", address: "2001:db8::21" })).toBe("https://[2001:db8::21]:2379");
});

describe("the kubeadm configuration", () => {
  const cluster = (etcd?: string[]) =>
    parseAllDocuments(
      initConfiguration(
        { name: "cp-1", address: "10.0.0.11" },
        "a:1",
        { kubernetesVersion: "1.36.3", etcd: everything },
        { etcd },
      ),
    )[1].toJS().etcd;

  test("has only the endpoints and certificates of an external etcd, without its tuning options", () => {
    expect(cluster(["https://10.0.0.21:2379", "https://10.0.0.22:2379"])).toEqual({
      external: {
        endpoints: ["https://10.0.0.21:2379", "https://10.0.0.22:2379"],
        caFile: "/etc/kubernetes/pki/etcd/ca.crt",
        certFile: "/etc/kubernetes/pki/apiserver-etcd-client.crt",
        keyFile: "/etc/kubernetes/pki/apiserver-etcd-client.key",
      },
    });
  });

  test("has the environment variables of a stacked etcd", () => {
    const options = { kubernetesVersion: "1.36.3", etcd: { extraEnvs: { GOMEMLIMIT: "2GiB" } } };
    const [, { etcd }] = parseAllDocuments(
      initConfiguration({ name: "cp-1", address: "10.0.0.11" }, "a:1", options),
    ).map((document) => document.toJS());
    expect(etcd.local.extraEnvs).toEqual([{ name: "GOMEMLIMIT", value: "2GiB" }]);
  });

  test("has the tuning options of a stacked etcd as flags", () => {
    const { local } = cluster();
    expect(local.dataDir).toBe("/data/etcd");
    const flags = local.extraArgs.map(({ name, value }: { name: string; value: string }) => [name, value]);
    expect(Object.fromEntries(flags)).toMatchObject(tuningFlags(everything));
    expect(tuningFlags(everything)).toMatchObject({ "heartbeat-interval": "250", "auto-compaction-retention": "8h" });
  });
});

interface Member {
  id: string;
  learner?: boolean;
  healthy?: boolean;
  started?: boolean;
}

/** Runs bash with the etcd libraries. The fake etcdctl reports these members, or fails if there are none. */
function quorum(members: Member[], lines: string, input: Record<string, string> = {}) {
  const list = members.map(({ id, learner = false, started = true }) =>
    started
      ? `${id}, started, ${id}, https://${id}:2380, https://${id}:2379, ${learner}\n`
      : `${id}, unstarted, , https://${id}:2380, , ${learner}\n`,
  );
  const healthy = members.filter((member) => member.healthy ?? true).map(({ id }) => `--endpoints=https://${id}:2379`);
  const etcdctl = `echo "$*" >>$there/calls
    case $* in
      *"member list"*) grep . $there/input/list ;;
      *"endpoint health"*) [[ " ${healthy.join(" ")} " == *" $1 "* ]] ;;
      *) exit 2 ;;
    esac`;
  const { stdout, ...result } = shell(`etcd_use https://a:2379\n${lines}`, {
    libraries: ["shell/etcd/client", "shell/etcd/quorum", "shell/etcd/lock"],
    input: { list: list.join(""), ...input },
    programs: { etcdctl, kubectl: "exit 1", curl: "cat $there/input/response" },
  });
  return { ...result, stdout: stdout.trim() };
}

describe("the quorum check", () => {
  const [a, b, c, d, e] = ["a", "b", "c", "d", "e"].map((id) => ({ id }));
  const dead = (member: { id: string }) => ({ ...member, healthy: false });

  test.each([
    ["allows an unreachable member of three", [a, b, dead(c)], "c", 0],
    ["allows a healthy member of three", [a, b, c], "c", 0],
    ["refuses a healthy member of three if another member is unreachable", [a, b, dead(c)], "b", 1],
    ["allows one of two unreachable members of five", [a, b, c, dead(d), dead(e)], "e", 0],
    ["refuses a healthy member of five if two members are unreachable", [a, b, c, dead(d), dead(e)], "a", 1],
    ["refuses a voting member while a learner is joining", [a, b, c, { id: "l", learner: true }], "c", 1],
    ["allows a learner even without quorum", [a, dead(b), dead(c), { id: "l", learner: true, started: false }], "l", 0],
    ["does not count a voting member that never started as healthy", [a, { id: "b", started: false }, c], "a", 1],
  ])("for a removal %s", (_, members, id, status) => {
    expect(quorum(members, `etcd_quorum_after_removal ${id}`).status).toBe(status);
  });

  test.each([
    ["allows one of three members if the others are healthy", [a, b, c], "c", 0],
    ["refuses one of three members if another member is unreachable", [a, b, dead(c)], "b", 1],
    ["allows one of five members if one member is unreachable", [a, b, c, d, dead(e)], "a", 0],
    ["refuses one of five members if two members are unreachable", [a, b, c, dead(d), dead(e)], "a", 1],
  ])("for a restart %s", (_, members, id, status) => {
    expect(quorum(members, `etcd_quorum_during_restart ${id}`).status).toBe(status);
  });

  const counts = /1 of the 2 .*healthy.*needs 2, learners: 0 \(a is healthy, c does not respond\)$/;

  test("prints the counts and the state of each member", () => {
    expect(quorum([a, b, dead(c)], "etcd_quorum_after_removal b").stdout).toMatch(counts);
  });

  test("fails an unsafe removal with the counts, and sends no removal request to etcd", () => {
    const { status, stderr, read } = quorum([a, b, dead(c)], 'DEADLINE=0; etcd_remove b "the member"');
    expect(read("calls")).not.toContain("member remove");
    expect(status).toBe(1);
    expect(stderr).toMatch(/^removing the member \(b\).*\nerror: waited \d+ s .*quorum without the member.*\n$/);
    expect(stderr.trimEnd()).toMatch(counts);
  });

  test("refuses removals and restarts if the members cannot be listed", () => {
    expect(quorum([], "etcd_quorum_after_removal a").status).toBe(1);
    expect(quorum([], "etcd_quorum_during_restart a").status).toBe(1);
  });
});

test("member_unwanted prints only unlisted members, and fails if the members cannot be listed", () => {
  const input = { members: "x a\ny b\nz c\n", "data-dir": "/var/lib/etcd\n" };
  const unwanted = (members: Member[]) => quorum(members, "load shell/etcd/member; member_unwanted", input);
  const voters = (...ids: string[]) => ids.map((id) => ({ id }));
  expect(unwanted(voters("a", "b", "c"))).toMatchObject({ status: 0, stdout: "" });
  expect(unwanted(voters("d", "a", "b", "c", "e"))).toMatchObject({ status: 0, stdout: "d\ne" });
  // The learner comes first, because it blocks the removal of every voting member.
  expect(unwanted([{ id: "d" }, { id: "e", learner: true }])).toMatchObject({ status: 0, stdout: "e\nd" });
  expect(unwanted([])).toMatchObject({ status: 1, stdout: "" });
});

test("reads the member list from a peer port, which needs no quorum", () => {
  const json =
    '[{"id":1,"peerURLs":["https://10.0.0.21:2380"],"name":"etcd-1","clientURLs":["https://10.0.0.21:2379"]},{"id":2,"peerURLs":["https://10.0.0.22:2380"],"name":"etcd-2"}]';
  const input = { members: "etcd-1 10.0.0.21\netcd-2 10.0.0.22\n", "data-dir": "/var/lib/etcd\n", response: json };
  const { stdout } = quorum([], "load shell/etcd/member; member_list_at_peer etcd-1", input);
  expect(stdout).toBe("https://10.0.0.21:2380 etcd-1 started\nhttps://10.0.0.22:2380 etcd-2 unstarted");
});
