import { describe, expect, test } from "vitest";
import { type Around, Leaver } from "../../../support/shell/leaver";

const script = "control-plane/leave.sh";

describe("the removal of a control-plane node leaves the machine unchanged", () => {
  const untouched = (around: Around, change: (leaver: Leaver) => void = () => {}) => {
    const leaver = new Leaver(around).controlPlane();
    change(leaver);
    const before = leaver.machine.files();
    const { status, stderr, events } = leaver.run(script, ["cp-2", "reset"]);
    expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
    expect(leaver.machine.files()).toEqual(before);
    expect(leaver.machine.read("calls")).not.toMatch(/^(kubectl|etcdctl|curl|systemctl)/m);
    return stderr;
  };

  test("if it belongs to a different cluster", () => {
    const other = (leaver: Leaver) => leaver.machine.write("/etc/kubernetes/pki/ca.crt", "another CA\n");
    expect(untouched({}, other)).toMatch(/different cluster.*unchanged\n$/);
  });

  test("if it is now a different node of the cluster", () => {
    expect(untouched({ own: "cp-4" })).toMatch(/node cp-4\b.*unchanged\n$/);
  });

  test("if it is now a different instance in the stack, for example with a new address", () => {
    const other = ({ machine }: Leaver) => {
      machine.input("instance-id", "192.0.2.12 KEY\n");
      machine.write("/var/lib/kubeadm-ha/instance", "cp-2.example.com KEY\n");
    };
    expect(untouched({}, other)).toMatch(/registered as cp-2\.example\.com KEY.*unchanged\n$/);
  });

  test("if it is now a worker, even under the same name", () => {
    const worker = (leaver: Leaver) => {
      for (const path of ["admin.conf", "super-admin.conf", "manifests"])
        leaver.machine.remove(`/etc/kubernetes/${path}`);
    };
    expect(untouched({ own: "worker-9" }, worker)).toMatch(/node worker-9\b.*unchanged\n$/);
    const sameName = (leaver: Leaver) => {
      worker(leaver);
      leaver.machine.remove("/etc/kubernetes/pki/apiserver.crt");
    };
    expect(untouched({}, sameName)).toMatch(/now a worker.*unchanged\n$/);
    const elsewhere = (leaver: Leaver) => {
      worker(leaver);
      leaver.machine.write("/etc/kubernetes/pki/ca.crt", "another CA\n");
    };
    expect(untouched({}, elsewhere)).toMatch(/different cluster.*unchanged\n$/);
  });
});
