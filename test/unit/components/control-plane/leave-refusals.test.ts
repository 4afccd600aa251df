import { describe, expect, test } from "vitest";
import { type Around, Leaver } from "../../../support/shell/leaver";

const script = "control-plane/leave.sh";

describe("a machine is left as it is", () => {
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

  test("that belongs to another cluster", () => {
    const other = (leaver: Leaver) => leaver.machine.write("/etc/kubernetes/pki/ca.crt", "another CA\n");
    expect(untouched({}, other)).toMatch(/belongs to another cluster now; it is left as it is\n$/);
  });

  test("that is another one of the cluster by now", () => {
    expect(untouched({ own: "cp-4" })).toMatch(/ is cp-4 of the cluster now; it is left as it is\n$/);
  });

  test("that is another instance to the stack by now, as by another address", () => {
    const other = ({ machine }: Leaver) => {
      machine.input("instance-id", "192.0.2.12 KEY\n");
      machine.write("/var/lib/kubeadm-ha/instance", "cp-2.example.com KEY\n");
    };
    expect(untouched({}, other)).toMatch(/ is known as cp-2\.example\.com KEY now; it is left as it is\n$/);
  });

  test("that is no control plane any more, but a worker, be it by the same name", () => {
    const worker = (leaver: Leaver) => {
      for (const path of ["admin.conf", "super-admin.conf", "manifests"])
        leaver.machine.remove(`/etc/kubernetes/${path}`);
    };
    expect(untouched({ own: "worker-9" }, worker)).toMatch(/ is worker-9 of the cluster now; it is left as it is\n$/);
    const sameName = (leaver: Leaver) => {
      worker(leaver);
      leaver.machine.remove("/etc/kubernetes/pki/apiserver.crt");
    };
    expect(untouched({}, sameName)).toMatch(/ is a worker now; it is left as it is\n$/);
    const elsewhere = (leaver: Leaver) => {
      worker(leaver);
      leaver.machine.write("/etc/kubernetes/pki/ca.crt", "another CA\n");
    };
    expect(untouched({}, elsewhere)).toMatch(/belongs to another cluster now; it is left as it is\n$/);
  });
});
