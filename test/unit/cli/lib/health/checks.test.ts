import { describe, expect, test } from "vitest";
import { findProblems } from "../../../../../cli/lib/health/checks";
import type { Facts } from "../../../../../cli/lib/health/facts";
import type { FindingKind } from "../../../../../cli/lib/health/finding";
import { day, found, kill, listed, now, unit, type Whole } from "../../../../support/healthy-cluster";

/** An expected `kubeadm-ha status` finding: where it occurs, its kind, and text that its description must contain. */
type Expected = [on: string, kind: FindingKind, value?: string];

test("a healthy cluster has no findings, even if another tool created it", () => {
  expect(found(() => {})).toMatchObject({ state: "whole", findings: [] });
  const createdByAnotherTool = (c: Whole) => {
    (c as Facts).stackless = true;
    c.machines["cp-1"].images["kube-vip"] = "ghcr.io/kube-vip/kube-vip:v0.8.2";
    Object.assign(c.machines["cp-1"].units[0], { loaded: "not-found", active: "inactive" });
  };
  expect(found(createdByAnotherTool).findings).toEqual([]);
});

test("a load balancer is not reported as missing if systemd was too slow to list its units", () => {
  expect(found((c) => Object.assign(c.machines["lb-1"], { units: [] })).findings).toEqual([]);
});

test.each([
  [true, "virtual-ip-unassigned"],
  [false, "inspection-incomplete"],
])("a virtual IP without a holder is reported only if every inspection is complete (%s)", (whole, kind) => {
  const { facts } = found((c) => {
    const elsewhere = { address: "10.0.0.10", here: false };
    c.listed.push({ ...c.listed.find(({ name }) => name === "lb-1"), name: "lb-2" });
    c.machines["lb-2"] = { ...c.machines["lb-1"], virtualAddress: elsewhere };
    Object.assign(c.machines["lb-1"], { whole, virtualAddress: whole ? elsewhere : undefined });
  });
  expect(findProblems(facts)).toMatchObject([{ kind }]);
});

describe("findings and the resulting state", () => {
  const cases: [string, string, (cluster: Whole) => void, Expected[]][] = [
    [
      "a control-plane node that is down, without the obvious consequences",
      "degraded",
      (c) => kill(c, "cp-2"),
      [["cp-2", "machine-down", "10.0.0.12 port 22: No route to host"]],
    ],
    [
      "a machine that refuses SSH connections while its Node is Ready",
      "degraded",
      (c) => {
        (c as Facts).machines["cp-2"] = { unreachable: "Connection refused" };
      },
      [["cp-2", "ssh-failed", "Connection refused"]],
    ],
    [
      "lost etcd quorum",
      "broken",
      (c) => {
        kill(c, "cp-2");
        kill(c, "cp-3");
        c.machines["cp-1"].apiServer = { status: 500, seconds: 2, failed: ["etcd", "etcd-readiness"] };
        Object.assign(c.machines["cp-1"].etcd ?? {}, {
          healthy: false,
          leader: "0",
          errors: ["etcdserver: no leader"],
        });
      },
      [
        ["etcd", "etcd-quorum-lost", "0 of 3"],
        ["cp-2", "machine-down", "No route to host"],
        ["cp-3", "machine-down", "No route to host"],
      ],
    ],
    [
      "an unavailable endpoint while the API servers are ready",
      "broken",
      (c) => Object.assign(c.api, { failure: "connect ECONNREFUSED 10.0.0.8:6443" }),
      [["API", "endpoint-unreachable", "ECONNREFUSED 10.0.0.8:6443"]],
    ],
    [
      "a cluster in which nothing responds",
      "unknown",
      (c) => {
        for (const { name } of listed) (c as Facts).machines[name] = { unreachable: "Network is unreachable" };
        Object.assign(c.api, { failure: "connect ENETUNREACH", nodes: undefined, leaders: {} });
      },
      [
        ["API", "cluster-unreachable", "ENETUNREACH"],
        ...listed.map(({ name }): Expected => [name, "machine-down", "Network is unreachable"]),
      ],
    ],
    [
      "an etcd NOSPACE alarm",
      "broken",
      (c) => c.machines["cp-1"].etcd?.errors.push("memberID:1 alarm:NOSPACE "),
      [["etcd", "etcd-full", "memberID:1 alarm:NOSPACE"]],
    ],
    [
      "an etcd CORRUPT alarm",
      "broken",
      (c) => c.machines["cp-2"].etcd?.errors.push("memberID:2 alarm:CORRUPT "),
      [["etcd", "etcd-corrupt", "memberID:2 alarm:CORRUPT"]],
    ],
    [
      "a disconnected etcd member, and a member of a different etcd cluster",
      "degraded",
      (c) => {
        Object.assign(c.machines["cp-2"].etcd ?? {}, { healthy: false, leader: "0" });
        Object.assign(c.machines["cp-3"].etcd ?? {}, { id: "9", members: [] });
      },
      [
        ["cp-2", "etcd-member-unhealthy", "disconnected"],
        ["cp-3", "etcd-member-foreign"],
      ],
    ],
    [
      "an unhealthy standby scheduler, and cluster DNS without a ready replica",
      "degraded",
      (c) => {
        c.machines["cp-2"].loops["kube-scheduler"] = 0;
        c.api.dns = 0;
      },
      [
        ["API", "dns-down", "CoreDNS"],
        ["cp-2", "component-down", "kube-scheduler"],
      ],
    ],
    [
      "a virtual IP that two machines hold",
      "degraded",
      (c) => {
        const shared = { address: "10.0.0.10", here: true };
        c.machines["lb-1"].virtualAddress = shared;
        c.machines["worker-1"].virtualAddress = shared;
      },
      [["lb-1, worker-1", "virtual-ip-conflict", "10.0.0.10"]],
    ],
    [
      "an admin certificate that expires soon",
      "degraded",
      (c) => Object.assign(c.api, { expires: now + 3 * day }),
      [["API", "certificate-expiring", "3 days"]],
    ],
    [
      "an expired admin certificate, without the API errors that it causes",
      "unknown",
      (c) => Object.assign(c.api, { expires: now - day, failure: "HTTP status 401 at /readyz", leaders: {} }),
      [["API", "admin-certificate-expired", "1 day ago"]],
    ],
    [
      "an unlisted etcd member that is a learner",
      "degraded",
      (c) => c.machines["cp-1"].etcd?.members.push({ id: "255", name: "old", peer: "https://a:2380", learner: true }),
      [
        ["etcd", "etcd-member-unlisted", "old (https://a:2380)"],
        ["etcd", "etcd-learner", "old"],
      ],
    ],
    [
      "an etcd member that never started, named by its hexadecimal ID",
      "degraded",
      (c) => c.machines["cp-1"].etcd?.members.push({ id: "255", name: "", peer: "https://a:2380", learner: true }),
      [
        ["etcd", "etcd-member-unlisted", "ff (https://a:2380)"],
        ["etcd", "etcd-learner", " ff "],
      ],
    ],
    [
      "a Node that is not in the machine list",
      "degraded",
      (c) => c.api.nodes.push({ ...c.api.nodes[0], name: "guest" }),
      [["guest", "node-unlisted"]],
    ],
    [
      "a missing Node, a cordoned Node, and a Node with a different version",
      "degraded",
      (c) => {
        c.api.nodes.splice(3, 1);
        c.api.nodes[0].schedulable = false;
        c.api.nodes[1].version = "1.36.4";
      },
      [
        ["cp-1", "node-cordoned"],
        ["cp-2", "version-mismatch", "1.36.4"],
        ["worker-1", "node-missing"],
      ],
    ],
    [
      "stopped, disabled and masked services, except services that the stack does not use",
      "degraded",
      (c) => {
        c.machines["cp-1"].units = [unit("containerd"), unit("kubelet", { active: "inactive" })];
        c.machines["cp-2"].units[1].enabled = "disabled";
        c.machines["cp-3"].units[2].active = "failed";
        c.machines["worker-1"].units[0].loaded = "masked";
        c.machines["lb-1"].units[0].active = "activating";
      },
      [
        ["cp-1", "service-stopped", "kubelet"],
        ["cp-2", "service-disabled", "kubelet"],
        ["cp-3", "helper-service-down", "kubeadm-ha-approve"],
        ["lb-1", "service-failed", "haproxy"],
        ["worker-1", "service-stopped", "containerd is masked"],
      ],
    ],
    [
      "a failed backup, a full disk, swap, and an interrupted rollout",
      "degraded",
      (c) =>
        Object.assign(c.machines["cp-1"], {
          swap: ["/dev/sda2"],
          disks: [{ path: "/var/lib/etcd", free: 12 * 1024 ** 2 }],
          operations: [{ name: "rollout", fix: "run 'pulumi up' to resume it" }],
          backup: { error: "no space left" },
        }),
      [
        ["cp-1", "backup-failed", "no space left"],
        ["cp-1", "disk-full", "/var/lib/etcd is nearly full: 12 MiB"],
        ["cp-1", "swap-on", "/dev/sda2"],
        ["cp-1", "rollout-unfinished"],
      ],
    ],
    [
      "an interrupted restore, without the pods that it stopped",
      "degraded",
      (c) =>
        Object.assign(c.machines["cp-2"], {
          operations: [{ name: "restore", fix: "" }],
          images: {},
          apiServer: undefined,
        }),
      [["cp-2", "restore-interrupted"]],
    ],
    [
      "certificates that have expired or are in the last twelfth of their lifetime",
      "degraded",
      (c) => {
        c.machines["cp-1"].certificates[1].expires = now + 5 * day;
        c.machines["cp-2"].certificates[1].expires = now - 2 * day;
      },
      [
        ["cp-1", "certificate-expiring", "apiserver.crt expires in 5 days"],
        ["cp-2", "certificate-expired", "apiserver.crt expired 2 days ago"],
      ],
    ],
    [
      "an API server that is not ready, and a controller manager without a leader",
      "degraded",
      (c) => {
        c.machines["cp-2"].apiServer = { status: 500, seconds: 2, failed: ["informer-sync"] };
        Object.assign(c.api, { leaders: { scheduler: "cp-1" } });
      },
      [
        ["API", "no-leader", "kube-controller-manager"],
        ["cp-2", "api-server-down", "informer-sync"],
      ],
    ],
    [
      "a machine that has not joined, without its missing components",
      "degraded",
      (c) => {
        Object.assign(c.machines["worker-1"], { certificates: [], units: [] });
        c.api.nodes.pop();
      },
      [["worker-1", "not-joined"]],
    ],
    [
      "an incomplete inspection, without the components that were not checked",
      "degraded",
      (c) => Object.assign(c.machines["cp-1"], { whole: false, images: {}, apiServer: undefined, etcd: undefined }),
      [["cp-1", "inspection-incomplete"]],
    ],
    [
      "a load balancer that cannot reach a ready API server and lacks a backend",
      "degraded",
      (c) => {
        c.machines["lb-1"].backends = [
          { name: "cp-1", status: "DOWN", check: "L4TOUT" },
          { name: "cp-2", status: "UP", check: "L7OK" },
        ];
      },
      [
        ["lb-1", "backend-down", "cp-1 as down (L4TOUT)"],
        ["lb-1", "load-balancer-misconfigured", "backends are cp-1, cp-2,"],
      ],
    ],
  ];
  test.each(cases)("%s", (_, state, change, expected) => {
    const result = found(change);
    expect(result.state).toBe(state);
    expect(findProblems(result.facts)).toMatchObject(
      expected.map(([on, kind, value = ""]) => ({ on, kind, found: expect.stringContaining(value) })),
    );
  });

  test("the wording of every finding and its fix", () => {
    const findings = cases.flatMap(([, , change]) => findProblems(found(change).facts));
    const texts = findings.map((each) => `${each.on}: ${each.found.trim()}\n  to do: ${each.fix}`);
    expect([...new Set(texts)].join("\n")).toMatchSnapshot();
  });
});
