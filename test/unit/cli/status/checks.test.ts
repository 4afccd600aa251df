import { describe, expect, test } from "vitest";
import { findProblems } from "../../../../cli/status/checks";
import type { Facts } from "../../../../cli/status/facts";
import { day, found, kill, listed, now, unit, type Whole } from "../../../support/healthy-cluster";

test("nothing is found of a cluster that is whole", () => {
  expect(found(() => {})).toMatchObject({ state: "whole", findings: [] });
  const ofOthers = (c: Whole) => {
    (c as Facts).stackless = true;
    c.machines["cp-1"].images["kube-vip"] = "ghcr.io/kube-vip/kube-vip:v0.8.2";
    Object.assign(c.machines["cp-1"].units[0], { loaded: "not-found", active: "inactive" });
  };
  expect(found(ofOthers).findings).toEqual([]);
});

describe("what is found, and how bad it is", () => {
  const cases: [string, string, (cluster: Whole) => void, string[]][] = [
    [
      "a dead control plane, once, and not what follows from that",
      "degraded",
      (c) => kill(c, "cp-2"),
      ["cp-2: it does not answer: connect to host 10.0.0.12 port 22: No route to host"],
    ],
    [
      "a machine without SSH whose Node is ready",
      "degraded",
      (c) => {
        (c as Facts).machines["cp-2"] = { unreachable: "Connection refused" };
      },
      ["cp-2: it does not answer: Connection refused; its Node is ready"],
    ],
    [
      "an etcd that has lost its quorum",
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
        "etcd: it has lost its quorum: 0 of 3 members are healthy, 2 are needed",
        "cp-2: it does not answer: connect to host 10.0.0.12 port 22: No route to host",
        "cp-3: it does not answer: connect to host 10.0.0.12 port 22: No route to host",
      ],
    ],
    [
      "an endpoint that does not answer while API servers are ready",
      "broken",
      (c) => Object.assign(c.api, { failure: "connect ECONNREFUSED 10.0.0.8:6443" }),
      ["API: https://10.0.0.8:6443 does not serve from here: connect ECONNREFUSED 10.0.0.8:6443"],
    ],
    [
      "a cluster of which nothing answers",
      "unknown",
      (c) => {
        for (const { name } of listed) (c as Facts).machines[name] = { unreachable: "Network is unreachable" };
        Object.assign(c.api, { failure: "connect ENETUNREACH", nodes: undefined, leaders: {} });
      },
      [
        "API: https://10.0.0.8:6443 does not serve from here: connect ENETUNREACH",
        ...listed.map(({ name }) => `${name}: it does not answer: Network is unreachable`),
      ],
    ],
    [
      "an alarm of etcd",
      "broken",
      (c) => c.machines["cp-1"].etcd?.errors.push("memberID:1 alarm:NOSPACE "),
      ["etcd: it takes no writes: memberID:1 alarm:NOSPACE "],
    ],
    [
      "a member whose data are not those of the others",
      "broken",
      (c) => c.machines["cp-2"].etcd?.errors.push("memberID:2 alarm:CORRUPT "),
      ["etcd: a member has other data than the others: memberID:2 alarm:CORRUPT "],
    ],
    [
      "a member that the others do not reach, and one of another etcd",
      "degraded",
      (c) => {
        Object.assign(c.machines["cp-2"].etcd ?? {}, { healthy: false, leader: "0" });
        Object.assign(c.machines["cp-3"].etcd ?? {}, { id: "9", members: [] });
      },
      ["cp-2: its member of etcd is cut off from the others", "cp-3: its etcd is another one than that of the others"],
    ],
    [
      "control loops that could not take over, and cluster DNS",
      "degraded",
      (c) => {
        c.machines["cp-2"].loops["kube-scheduler"] = 0;
        c.api.dns = 0;
      },
      ["API: cluster DNS is down: no replica of CoreDNS is ready", "cp-2: its kube-scheduler does not work"],
    ],
    [
      "a shared address that both load balancers have",
      "degraded",
      (c) => {
        const shared = { address: "10.0.0.10", here: true };
        c.machines["lb-1"].virtualAddress = shared;
        c.machines["worker-1"].virtualAddress = shared;
      },
      ["lb-1, worker-1: each of them has 10.0.0.10"],
    ],
    [
      "an administrator's certificate that ends soon",
      "degraded",
      (c) => Object.assign(c.api, { expires: now + 3 * day }),
      ["API: the certificate of its administrator ends in 3 days"],
    ],
    [
      "an administrator's certificate that has ended, by which nobody is let in",
      "unknown",
      (c) => Object.assign(c.api, { expires: now - day, failure: "HTTP status 401 at /readyz", leaders: {} }),
      ["API: the certificate of its administrator ended 1 days ago"],
    ],
    [
      "a member that no list names, and one without a vote",
      "degraded",
      (c) => c.machines["cp-1"].etcd?.members.push({ id: "255", name: "old", peer: "https://a:2380", learner: true }),
      ["etcd: the member old (https://a:2380) is in no list", "etcd: old has no vote yet"],
    ],
    [
      "a member that never started, by the id that etcdctl takes",
      "degraded",
      (c) => c.machines["cp-1"].etcd?.members.push({ id: "255", name: "", peer: "https://a:2380", learner: true }),
      ["etcd: the member ff (https://a:2380) is in no list", "etcd: ff has no vote yet"],
    ],
    [
      "a Node that no list names",
      "degraded",
      (c) => c.api.nodes.push({ ...c.api.nodes[0], name: "guest" }),
      ["guest: its Node is in no list"],
    ],
    [
      "a Node that is missing, one that is cordoned, and one of another version",
      "degraded",
      (c) => {
        c.api.nodes.splice(3, 1);
        c.api.nodes[0].schedulable = false;
        c.api.nodes[1].version = "1.36.4";
      },
      [
        "cp-1: its Node is cordoned",
        "cp-2: its kubelet is of version 1.36.4, the stack has 1.36.3",
        "worker-1: it has no Node",
      ],
    ],
    [
      "services that are stopped, disabled or masked; not what the stack does not run",
      "degraded",
      (c) => {
        c.machines["cp-1"].units = [unit("containerd"), unit("kubelet", { active: "inactive" })];
        c.machines["cp-2"].units[1].enabled = "disabled";
        c.machines["cp-3"].units[2].active = "failed";
        c.machines["worker-1"].units[0].loaded = "masked";
        c.machines["lb-1"].units[0].active = "activating";
      },
      [
        "cp-1: kubelet is stopped",
        "cp-2: kubelet is disabled: it would not start with the machine",
        "cp-3: kubeadm-ha-approve has failed",
        "lb-1: haproxy is activating",
        "worker-1: containerd is masked",
      ],
    ],
    [
      "swap, a full disk and a roll-out that was interrupted",
      "degraded",
      (c) =>
        Object.assign(c.machines["cp-1"], {
          swap: ["/dev/sda2"],
          disks: [{ path: "/var/lib/etcd", free: 12 * 1024 ** 2 }],
          interrupted: true,
          backup: { error: "no space left" },
        }),
      [
        "cp-1: its last backup failed: no space left",
        "cp-1: its file system /var/lib/etcd is nearly full: 12 MiB are left",
        "cp-1: swap is on again: /dev/sda2",
        "cp-1: a roll-out is under way there, or was interrupted",
      ],
    ],
    [
      "a restore that was interrupted, and not what it has stopped",
      "degraded",
      (c) => Object.assign(c.machines["cp-2"], { stopped: true, images: {}, apiServer: undefined }),
      ["cp-2: a restore has stopped its control plane, and was interrupted"],
    ],
    [
      "certificates in the last twelfth of their life",
      "degraded",
      (c) => {
        c.machines["cp-1"].certificates[1].expires = now + 5 * day;
        c.machines["cp-2"].certificates[1].expires = now - 2 * day;
      },
      [
        "cp-1: its certificate /etc/kubernetes/pki/apiserver.crt ends in 5 days",
        "cp-2: its certificate /etc/kubernetes/pki/apiserver.crt ended 2 days ago",
      ],
    ],
    [
      "an API server that is not ready, and control loops that nobody runs",
      "degraded",
      (c) => {
        c.machines["cp-2"].apiServer = { status: 500, seconds: 2, failed: ["informer-sync"] };
        Object.assign(c.api, { leaders: { scheduler: "cp-1" } });
      },
      ["API: no controller-manager is at work", "cp-2: its API server is not ready: informer-sync"],
    ],
    [
      "a machine that has not joined yet, and nothing that it lacks for that",
      "degraded",
      (c) => {
        Object.assign(c.machines["worker-1"], { certificates: [], units: [] });
        c.api.nodes.pop();
      },
      ["worker-1: it has not joined the cluster"],
    ],
    [
      "a machine that was looked at in part, and not what was not looked at",
      "degraded",
      (c) => Object.assign(c.machines["cp-1"], { whole: false, images: {}, apiServer: undefined, etcd: undefined }),
      ["cp-1: not all of it could be looked at in time"],
    ],
    [
      "a load balancer that does not reach an API server, and one that knows others",
      "degraded",
      (c) => {
        c.machines["lb-1"].backends = [
          { name: "cp-1", status: "DOWN", check: "L4TOUT" },
          { name: "cp-2", status: "UP", check: "L7OK" },
        ];
      },
      [
        "lb-1: it finds cp-1 down (L4TOUT), which is ready itself",
        "lb-1: the API servers that it knows are cp-1, cp-2",
      ],
    ],
  ];
  test.each(cases)("%s", (_, state, change, findings) => {
    expect(found(change)).toMatchObject({ state, findings });
  });

  test("each says what to do", () => {
    for (const [title, , change] of cases)
      for (const { fix } of findProblems(found(change).facts)) expect(fix, title).toMatch(/\w{3}/);
  });
});
