import { expect, test } from "vitest";
import type { Facts } from "../../../../cli/lib/health/facts";
import type { Finding } from "../../../../cli/lib/health/finding";
import { report } from "../../../../cli/lib/health/report";
import { groupFindings } from "../../../../cli/status/grouping";
import { plain, screen } from "../../../../cli/status/screen";
import { textOf } from "../../../support/docs";
import { controlPlanes, day, found, kill, listed, now, type Whole } from "../../../support/healthy-cluster";

type Change = (cluster: Whole) => void;

const reportOf = (...changes: Change[]) =>
  report(
    found((cluster) => {
      for (const change of changes) change(cluster);
    }).facts,
  );

const labels = (findings: Finding[]) => [...new Set(findings.map(({ on, kind }) => `${on} ${kind}`))];

/**
 * Groups status findings into problems, and returns the causes and consequences of each problem. Asserts that every
 * finding appears exactly once.
 */
function problemsOf(...changes: Change[]): [causes: string[], consequences: string[]][] {
  const result = reportOf(...changes);
  const problems = groupFindings(result);
  const all = problems.flatMap(({ findings, consequences }) => [...findings, ...consequences]);
  expect(all).toHaveLength(result.findings.length);
  expect(new Set(all)).toEqual(new Set(result.findings));
  return problems.map(({ findings, consequences }) => [labels(findings), labels(consequences)]);
}

const firstAdvice = (...changes: Change[]) => /to do: (.*)/.exec(screen(reportOf(...changes), plain))?.[1];

const onControlPlanes = (kind: string) => controlPlanes.map((name) => `${name} ${kind}`);

const kubeadmCertificates = [
  ...["apiserver-etcd-client", "apiserver-kubelet-client", "apiserver", "front-proxy-client"].map(
    (name) => `pki/${name}.crt`,
  ),
  ...["healthcheck-client", "peer", "server"].map((name) => `pki/etcd/${name}.crt`),
  ...["admin", "controller-manager", "scheduler"].map((name) => `${name}.conf`),
].map((file) => `/etc/kubernetes/${file}`);

/** Expires every certificate that kubeadm signed, with the effects that this has on a real cluster. */
const expireCertificates: Change = (c) => {
  for (const name of controlPlanes) {
    const machine = c.machines[name];
    machine.certificates = [
      ...machine.certificates.filter(({ file }) => !kubeadmCertificates.includes(file)),
      ...kubeadmCertificates.map((file) => ({ file, begins: now - 367 * day, expires: now - 2 * day })),
    ];
    Object.assign(machine, { apiServer: { status: 0, seconds: 0, failed: [] }, etcd: undefined });
  }
  for (const backend of c.machines["lb-1"].backends) backend.status = "DOWN";
  Object.assign(c.api, { failure: "certificate has expired", nodes: undefined, leaders: {}, dns: undefined });
};

const loseQuorum: Change = (c) => {
  Object.assign(c.api, { failure: "HTTP status 500 at /readyz" });
  for (const name of controlPlanes) {
    c.machines[name].apiServer = { status: 500, seconds: 2, failed: ["etcd"] };
    Object.assign(c.machines[name].etcd ?? {}, { healthy: false, leader: "0" });
  }
};

const fillDisk =
  (name: string): Change =>
  (c) => {
    c.machines[name].disks = [{ path: "/", free: 0 }];
  };

test("expired certificates are one problem, and the outage is its consequence", () => {
  const [problem, ...others] = problemsOf(expireCertificates);
  expect(others).toEqual([]);
  expect(problem[0]).toEqual(onControlPlanes("certificate-expired"));
  expect(problem[1].sort()).toEqual(
    ["API api-down", ...onControlPlanes("api-server-down"), ...onControlPlanes("etcd-member-down")].sort(),
  );
  expect(firstAdvice(expireCertificates)).toContain("kubeadm-ha certs renew");
  expect(screen(reportOf(expireCertificates), plain)).toMatchSnapshot();
});

test("the JSON still lists every finding, the most severe first", () => {
  const { state, findings } = reportOf(expireCertificates);
  expect(state).toBe("broken");
  expect(findings).toHaveLength(37);
  expect(findings[0]).toMatchObject({ severity: "broken", on: "API" });
  expect(findings.at(-1)).toMatchObject({ on: "cp-3", certificate: { file: kubeadmCertificates.at(-1), days: -2 } });
});

test("control-plane certificates come before the admin and kubelet certificates, which need different fixes", () => {
  const expireTheRest: Change = (c) => {
    c.api.expires = now - day;
    c.machines["worker-1"].certificates = [{ ...c.machines["worker-1"].certificates[0], expires: now - day }];
  };
  expect(problemsOf(expireCertificates, expireTheRest).map(([causes]) => causes)).toEqual([
    onControlPlanes("certificate-expired"),
    ["API admin-certificate-expired"],
    ["worker-1 kubelet-certificate-expired"],
  ]);
});

test("without SSH access, the TLS error leads to the advice to renew the certificates", () => {
  expect(firstAdvice(expireCertificates, (c) => Object.assign(c, { machines: {} }))).toContain(
    "kubeadm-ha certs renew",
  );
});

test("a machine that is down explains the missing leader", () => {
  const change: Change = (c) => {
    kill(c, "cp-1");
    Object.assign(c.api, { leaders: { scheduler: "cp-3" } });
  };
  expect(problemsOf(change)).toEqual([[["cp-1 machine-down"], ["API no-leader"]]]);
  expect(firstAdvice(change)).toContain("start the machine");
});

test("two machines that are down explain the lost quorum, although their Nodes still appear Ready", () => {
  const change: Change = (c) => {
    for (const name of ["cp-2", "cp-3"]) (c as Facts).machines[name] = { unreachable: `no route to ${name}` };
  };
  expect(problemsOf(loseQuorum, change)).toEqual([
    [
      ["cp-2 machine-down", "cp-3 machine-down"],
      ["API api-down", "etcd etcd-quorum-lost"],
    ],
  ]);
  const text = screen(reportOf(loseQuorum, change), plain);
  expect(text).toMatchSnapshot();
  const [, example] = /^\$ kubeadm-ha status\n(.*?)```/ms.exec(textOf("docs/recovery.md"));
  for (const part of example.split("…\n")) expect(text).toContain(part);
});

test("a lost quorum is the root cause if no etcd machine has a fault", () => {
  expect(problemsOf(loseQuorum, (c) => kill(c, "worker-1"))).toEqual([
    [["etcd etcd-quorum-lost"], ["API api-down"]],
    [["worker-1 machine-down"], []],
  ]);
});

test("an outage is attributed to the cause that affects the most machines", () => {
  const change: Change = (c) => {
    c.machines["cp-1"].certificates[1].expires = now - day;
    kill(c, "cp-2");
    kill(c, "cp-3");
  };
  expect(problemsOf(loseQuorum, change).map(([causes]) => causes)).toEqual([
    ["cp-2 machine-down", "cp-3 machine-down"],
    ["cp-1 certificate-expired"],
  ]);
});

test("two independent causes each keep their own consequences, and come before other findings", () => {
  const change: Change = (c) => {
    c.api.nodes[0].schedulable = false;
    c.machines["cp-2"].units[0].active = "inactive";
    c.machines["cp-2"].units[1].active = "activating";
    c.machines["cp-2"].apiServer = undefined;
    c.api.nodes[3].conditions = ["DiskPressure"];
  };
  expect(problemsOf(change, fillDisk("worker-1"))).toEqual([
    [["worker-1 disk-full"], ["worker-1 node-disk-pressure"]],
    [["cp-2 service-stopped"], ["cp-2 service-failed", "cp-2 api-server-down"]],
    [["cp-1 node-cordoned"], []],
  ]);
  expect(screen(reportOf(change, fillDisk("worker-1")), plain)).toMatchSnapshot();
});

test("a cause on one machine does not explain a finding on another machine", () => {
  expect(problemsOf(fillDisk("cp-1"), (c) => Object.assign(c.machines["cp-2"], { apiServer: undefined }))).toEqual([
    [["cp-1 disk-full"], []],
    [["cp-2 api-server-down"], []],
  ]);
});

test("an unavailable endpoint is attributed to the load balancer, not to a control-plane node that is down", () => {
  const change: Change = (c) => {
    kill(c, "cp-2");
    Object.assign(c.api, { failure: "connect ECONNREFUSED" });
  };
  expect(problemsOf(change)).toEqual([
    [["API endpoint-unreachable"], []],
    [["cp-2 machine-down"], []],
  ]);
  expect(problemsOf(change, (c) => Object.assign(c.machines["lb-1"].units[0], { active: "inactive" }))).toEqual([
    [["lb-1 service-stopped"], ["API endpoint-unreachable"]],
    [["cp-2 machine-down"], []],
  ]);
});

test("if nothing responds, the connection from this computer is the suspected cause", () => {
  const change: Change = (c) => {
    for (const { name } of listed) (c as Facts).machines[name] = { unreachable: "Network is unreachable" };
    Object.assign(c.api, { failure: "connect ENETUNREACH", nodes: undefined, leaders: {} });
  };
  expect(problemsOf(change)).toEqual([[["API cluster-unreachable"], listed.map(({ name }) => `${name} machine-down`)]]);
});

test("the same finding on several machines is one problem, even if its fix names the machine", () => {
  const change: Change = (c) => {
    for (const node of c.api.nodes.slice(0, 3)) node.schedulable = false;
  };
  expect(problemsOf(change)).toEqual([[onControlPlanes("node-cordoned"), []]]);
  expect(firstAdvice(change)).toMatch(/kubectl uncordon cp-1.*other machines/);
});
