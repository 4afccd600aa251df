import { hostname } from "node:os";
import { describe, expect, test } from "vitest";
import { type Around, Leaver, members, nodes } from "../../../support/shell/leaver";

const script = "control-plane/leave.sh";
const leave = (around: Around = {}, { mode = "keep", node = "cp-2", deadline = 30 } = {}) => {
  const { machine, run } = prepared(around);
  return { machine, ...run([node, mode], deadline) };
};
const prepared = (around: Around) => {
  const leaver = new Leaver(around).controlPlane();
  return { machine: leaver.machine, run: (args: string[], deadline = 30) => leaver.run(script, args, deadline) };
};

const api = "[https://10.0.0.11:6443]";
const others = "[https://10.0.0.11:2379,https://10.0.0.13:2379]";
const drained = [
  `annotate node cp-2 --overwrite kubeadm-ha/leaving=true ${api}`,
  `cordon cp-2 ${api}`,
  "-n kube-system get pods -l k8s-app=kube-dns -o jsonpath={range .items[*]}{.spec.nodeName} " +
    `{.status.conditions[?(@.type=="Ready")].status}{"\\n"}{end} ${api}`,
  `evict web ${api}`,
];
const nodeDeleted = [
  `delete node cp-2 --ignore-not-found --wait=false ${api}`,
  `-n kube-node-lease delete lease cp-2 --ignore-not-found ${api}`,
  "-n kube-system delete lease --ignore-not-found " +
    `-l apiserver.kubernetes.io/identity=kube-apiserver,kubernetes.io/hostname in (cp-2,${hostname()}) ${api}`,
];
const inOrder = [
  "leader is a1 [https://10.0.0.12:2379]",
  ...drained,
  `lock is held ${others}`,
  "left: etcd.yaml",
  `removed b2 ${others}`,
  "lock is free",
  "left: *.yaml",
  ...nodeDeleted,
];
const pods = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** The machine's remaining control-plane files: static pod manifests and administrator kubeconfigs. */
const controlPlaneFiles = (machine: Leaver["machine"]) =>
  machine.below("/etc/kubernetes").filter((name) => /\.yaml$|admin\.conf$/.test(name));
const everything = ["admin.conf", ...pods.map((pod) => `manifests/${pod}.yaml`), "super-admin.conf"];

describe("the removal of a control-plane node", () => {
  test("moves etcd leadership, drains, stops the API server, removes the member, then deletes the Node", () => {
    const { status, stderr, events, asked, machine } = leave({ leader: "b2" });
    expect({ status, events }, stderr).toEqual({ status: 0, events: inOrder });
    expect(asked).not.toContain("asked https://10.0.0.12:2379");
    expect(controlPlaneFiles(machine)).toEqual([]);
    expect(machine.read("members")).not.toContain("b2");
    expect(stderr).toContain("cp-2 has left");
  });

  test("checks etcd quorum before it stops any static pod, and checks again under the lock", () => {
    const programs = {
      etcdctl:
        '[[ $* != *" endpoint health" ]] || { ls $there/lock $there/root/etc/kubernetes/manifests | xargs; } >>$there/during',
    };
    const { machine, status } = leave({ programs });
    expect(status).toBe(0);
    const during = machine.read("during").trimEnd().split("\n");
    expect(during[0]).toContain("kube-apiserver.yaml");
    // The `ls` output contains "/lock:" only while the script holds the etcd lock.
    expect(during.at(-1)).toContain("/lock:");
  });

  test("releases the virtual IP after the API server has stopped, and before the member is removed", () => {
    const { machine, run } = prepared({
      programs: { systemctl: '[[ $* != *keepalived ]] || echo "$*" >>$there/events' },
    });
    machine.write("/etc/systemd/system/keepalived.service.d/kubeadm-ha.conf", "");
    const { status, events } = run(["cp-2", "keep"]);
    expect(status).toBe(0);
    const released = events.indexOf("disable --now keepalived");
    expect([events[released - 1], events[released + 1]]).toEqual(["left: etcd.yaml", `removed b2 ${others}`]);
  });

  test("does not move etcd leadership if a different member is the leader", () => {
    expect(leave().events).toEqual(inOrder.filter((event) => !event.startsWith("leader")));
  });

  test("resets the machine, unless Pulumi deletes the machine itself", () => {
    const kept = leave();
    expect(kept.machine.files().join("\n")).toMatch(/kubelet\.conf/);
    const { status, stderr, machine } = leave({}, { mode: "reset" });
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/cp-2 has left.*\n(.*\n)*.* was reset .*\n$/);
    expect(machine.files().filter((file) => /kubernetes\/|kubeadm-ha\/member/.test(file))).toEqual([]);
  });

  test("takes the lock in an external etcd, so that concurrent removals cannot stop the last API server", () => {
    const { machine, run } = prepared({});
    machine.input("etcd-data-dir", "");
    machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "    - --etcd-servers=https://10.0.0.21:2379\n");
    for (const file of ["etcd/ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key"])
      machine.write(`/etc/kubernetes/pki/${file}`, "");
    const { status, stderr, events } = run(["cp-2", "keep"]);
    const held = "lock is held [https://10.0.0.21:2379]";
    expect({ status, events }, stderr).toEqual({
      status: 0,
      events: [...drained, held, "left: etcd.yaml", ...nodeDeleted, "lock is free"],
    });
  });

  test("stops the remaining static pods if the etcd member and the Node are already gone", () => {
    const rest = { nodes: { "cp-1": nodes["cp-1"], "cp-3": nodes["cp-3"] }, members: [members[0], members[2]] };
    const { status, events, machine } = leave(rest);
    expect({ status, events }).toEqual({
      status: 0,
      events: ["left: etcd.yaml", "left: *.yaml", ...nodeDeleted],
    });
    expect(controlPlaneFiles(machine)).toEqual([]);
  });

  test("removes the unnamed learner that an interrupted join left behind", () => {
    const { machine, run } = prepared({
      nodes: { "cp-1": nodes["cp-1"], "cp-3": nodes["cp-3"] },
      members: [members[0], members[2], { id: "b2", host: nodes["cp-2"], learner: true }],
    });
    const flag = "    - --initial-advertise-peer-urls=https://10.0.0.12:2380\n";
    machine.write("/etc/kubernetes/manifests/etcd.yaml", `    - etcd\n${flag}`);
    const { status, stderr, events } = run(["cp-2", "keep"]);
    expect(status, stderr).toBe(0);
    expect(events).toContain(`removed b2 ${others}`);
  });

  test("bypasses the load balancer and uses a ready API server on a different node", () => {
    const { status, events } = leave({ unready: [nodes["cp-1"]] });
    expect(status).toBe(0);
    expect(events[0]).toContain("[https://10.0.0.13:6443]");
  });
});

describe("the removal of a control-plane node stops no static pod", () => {
  test("if etcd would lose quorum, and reports the state of each member", () => {
    const { status, stderr, events, machine } = leave({ dead: [nodes["cp-3"]] }, { deadline: 3 });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: waited \d s .*quorum without cp-2.* 1 of the 2 .*healthy.*needs 2, learners: 0/);
    expect(stderr).toContain("(cp-1 is healthy, cp-3 does not respond)");
    expect(events).toEqual([]);
    expect(controlPlaneFiles(machine)).toEqual(everything);
  });

  test("if only one voting member would remain", () => {
    const { status, stderr, machine } = leave({ members: members.slice(0, 2) }, { deadline: 3 });
    expect(status).toBe(1);
    expect(stderr).toMatch(/at least 2 voting members .*one machine at a time/);
    expect(controlPlaneFiles(machine)).toEqual(everything);
  });

  test("if no other API server is ready", () => {
    const { status, stderr, events, machine } = leave({ unready: [nodes["cp-1"], nodes["cp-3"]] }, { deadline: 2 });
    expect({ status, events }).toEqual({ status: 1, events: [] });
    expect(stderr).toMatch(/error: waited \d s .*no other control-plane node .*ready API server.*\n$/);
    expect(stderr).toContain("cp-1 10.0.0.11, cp-2 10.0.0.12, cp-3 10.0.0.13");
    expect(controlPlaneFiles(machine)).toEqual(everything);
  });

  test("while another machine holds the etcd lock", () => {
    const { machine, run } = prepared({});
    machine.note("lock/of", "cp-3\n");
    const { status, stderr, events } = run(["cp-2", "keep"], 3);
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: waited .*release the etcd lock/);
    expect(events).toEqual(drained);
    expect(controlPlaneFiles(machine)).toEqual(everything);
  });

  test("if the query for the Node's readiness fails", () => {
    const programs = { kubectl: "case $* in *Ready*) exit 1 ;; esac" };
    const { status, stderr, events, machine } = leave({ programs }, { deadline: 2 });
    expect({ status, events }).toEqual({ status: 1, events: [] });
    expect(stderr).toMatch(/error: waited .*'kubectl get node cp-2'/);
    expect(controlPlaneFiles(machine)).toEqual(everything);
  });
});

test("the etcd member is not removed if the script cannot verify that the API server has stopped", () => {
  const { status, stderr, machine } = leave({ programs: { ss: 'echo "ss: no answer" >&2; exit 1' } }, { deadline: 4 });
  expect(status).toBe(1);
  expect(stderr).toMatch(/API server on cp-2 to stop; last seen: ss: no answer\n/);
  expect(machine.read("members")).toContain("b2");
  expect(controlPlaneFiles(machine)).toEqual(["admin.conf", "manifests/etcd.yaml", "super-admin.conf"]);
});

describe("during a teardown of the cluster", () => {
  test("the machine is reset without any request to the API or to etcd", () => {
    const { machine, run } = prepared({});
    machine.write("/var/lib/kubeadm-ha/dissolving", `${Math.floor(Date.now() / 1000) - 60}\n`);
    const { status, stderr, events } = run(["cp-2", "reset"]);
    expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
    expect(machine.read("calls")).not.toMatch(/^(kubectl|etcdctl|curl)/m);
    expect(controlPlaneFiles(machine)).toEqual([]);
  });

  test("an unlisted node finds the teardown mark in its own etcd member while it waits for other nodes", () => {
    const etcdctl = `case $* in *" get --consistency=s "*" kubeadm-ha/dissolving") date +%s; exit ;; esac`;
    const { machine, run } = prepared({ unready: [nodes["cp-1"], nodes["cp-3"]], programs: { etcdctl } });
    const { status, stderr, events } = run(["cp-2", "reset"]);
    expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
    expect(controlPlaneFiles(machine)).toEqual([]);
  });

  test("an expired teardown mark is ignored, and the member is removed normally", () => {
    const { machine, run } = prepared({});
    machine.write("/var/lib/kubeadm-ha/dissolving", `${Math.floor(Date.now() / 1000) - 3700}\n`);
    expect(run(["cp-2", "keep"]).events).toContain(`removed b2 ${others}`);
  });
});

test.each(inOrder.filter((event) => !event.startsWith("left") && event !== "lock is free"))(
  "a removal that was interrupted after '%s' is resumed",
  (crash) => {
    const { machine, run } = prepared({ leader: "b2", crash });
    expect(run(["cp-2", "keep"]).events).toContain("crashed");
    const { status, stderr, events } = run(["cp-2", "keep"]);
    expect(status, stderr).toBe(0);
    expect(controlPlaneFiles(machine)).toEqual([]);
    expect(machine.read("members")).toMatch(/^a1.*\nc3.*\n$/);
    expect(machine.read("nodes")).toBe("cp-1 10.0.0.11\ncp-3 10.0.0.13\n");
    // Every etcd lock that was acquired was also released, including the lock of the interrupted run.
    expect(events.filter((event) => event === "lock is free").length).toBe(
      events.filter((event) => event.startsWith("lock is held")).length,
    );
    expect(events.slice(-3)).toEqual(nodeDeleted);
  },
);
