import { expect, test } from "vitest";
import { staticMachines } from "../../../../components";
import { Elsewhere } from "../../../support/shell/elsewhere";

const ssh = { user: "root", port: 22, privateKey: "KEY" };
const identity = (hostKey: string, more: object = {}) => {
  const [machine] = staticMachines([{ name: "lb-1", address: "192.0.2.8", hostKey, ...more }], ssh);
  return { instanceId: machine.instanceId, hostKey: machine.ssh.hostKey };
};

test("ignores a host key's comment, and the host name that ssh-keyscan prints, when it identifies a machine", () => {
  const bare = identity("ssh-ed25519 AAAA");
  expect(bare.instanceId).toBe("192.0.2.8 ssh-ed25519 AAAA");
  expect(identity("ssh-ed25519 AAAA root@lb-1")).toEqual(bare);
  expect(identity(" ssh-ed25519   AAAA  somebody else ")).toEqual(bare);
  expect(identity("192.0.2.8 ssh-ed25519 AAAA\n")).toEqual(bare);
  expect(identity("ssh-ed25519 BBBB root@lb-1")).not.toEqual(bare);
});

test("identifies a reinstalled machine by its instanceId if its address and host key are unchanged", () => {
  const before = identity("ssh-ed25519 AAAA");
  const after = identity("ssh-ed25519 AAAA", { instanceId: "2" });
  expect(after).toEqual({ ...before, instanceId: "192.0.2.8 ssh-ed25519 AAAA 2" });
});

/**
 * Removes the load balancer lb-1 (host key AAAA) from a machine. `owner` is the content of the file that records who
 * installed the load balancer. Returns "removed" or "kept".
 */
const outcomeFor = (owner: string) => {
  const machine = new Elsewhere();
  machine.write("/var/lib/kubeadm-ha/load-balancer", owner);
  machine.write("/etc/haproxy/haproxy.cfg", "global\n");
  machine.input("instance-id", "192.0.2.8 ssh-ed25519 AAAA\n");
  machine.input("component", "urn:prod-lb-1\n");
  const { status, stderr } = machine.step("load-balancer/leave.sh", ["lb-1"]);
  expect(status, stderr).toBe(0);
  return machine.content("/etc/haproxy/haproxy.cfg") === "" ? "removed" : "kept";
};

test.each([
  ["removed", "the same machine", "lb-1\n192.0.2.8 ssh-ed25519 AAAA\n"],
  ["removed", "only the name, as in version 0.1", "lb-1\n"],
  ["kept", "a different instance", "lb-1\n192.0.2.8 ssh-ed25519 BBBB\n"],
  ["kept", "a different machine name", "lb-2\n192.0.2.8 ssh-ed25519 AAAA\n"],
  ["removed", "the component that is being deleted", "lb-1\n192.0.2.8 ssh-ed25519 AAAA\n\nurn:prod-lb-1\n"],
  ["kept", "a different component, as after a rename", "lb-1\n192.0.2.8 ssh-ed25519 AAAA\n\nurn:api-lb-1\n"],
])("a load balancer is %s if its owner file records %s", (outcome, _, owner) =>
  expect(outcomeFor(owner)).toBe(outcome),
);
