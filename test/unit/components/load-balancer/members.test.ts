import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const nonce = "11111111-1111-1111-1111-111111111111";
const other = "22222222-2222-2222-2222-222222222222";
const query = (sender: string, time: number, recipient = "10.0.0.11") =>
  `query 10.0.0.10 ${sender} ${other} ${time} ${recipient}`;
const removed = `removed 10.0.0.10 10.0.0.12 ${nonce}`;

/** The machine 10.0.0.11, whose list from the time 2000 has the peer 10.0.0.12. */
function balancer(): Elsewhere {
  const machine = new Elsewhere({
    socat: `if [ "$2" = IP4-RECV:112 ]; then cat $there/incoming; else echo "$3 $(tr -d '\\0|')" >>$there/sent; fi`,
    ss: "echo LISTEN",
  });
  machine.write("/etc/keepalived/members", "2000 10.0.0.10 10.0.0.11 10.0.0.12\n");
  machine.write("/etc/keepalived/neighbour.sh", "");
  machine.write("/proc/sys/kernel/random/uuid", `${nonce}\n`);
  return machine;
}

/** Runs the service until it has handled the messages, each of which follows a VRRP advertisement. */
function receive(machine: Elsewhere, ...messages: string[]): void {
  machine.note("incoming", messages.map((text) => `13d\x01\0\n2|\0kubeadm-ha ${text}|`).join(""));
  expect(machine.step("load-balancer/members.sh", [])).toMatchObject({ status: 0, stderr: "" });
}

const mayHold = (machine: Elsewhere) => machine.step("load-balancer/check.sh", ["proxy"]).status === 0;

test.each([
  ["an unlisted machine with an older list", query("10.0.0.13", 1000), true],
  ["a peer with an older list", query("10.0.0.12", 1000), false],
  ["a new machine that this machine does not list yet", query("10.0.0.13", 3000), false],
  ["a machine with a different virtual IP", query("10.0.0.13", 1000).replace("10.0.0.10", "10.0.0.20"), false],
  ["a malformed message", query("10.0.0.13,fork", 1000), false],
])("whether a query from %s is answered with a removal", (_, message, isRemoved) => {
  const machine = balancer();
  receive(machine, message);
  expect(machine.read("sent").match(/.* removed .*/g) ?? []).toEqual(
    isRemoved ? [`IP4-SENDTO:10.0.0.13:112 kubeadm-ha removed 10.0.0.10 10.0.0.11 ${other}`] : [],
  );
  expect(mayHold(machine)).toBe(true);
});

test("a removed machine releases the virtual IP once, and cannot hold it after a restart", () => {
  const machine = balancer();
  receive(machine, removed, removed);
  expect(machine.read("calls").match(/try-restart keepalived/g)).toHaveLength(1);
  receive(machine);
  expect(mayHold(machine)).toBe(false);
});

test("ignores a removal that answers no query of this machine", () => {
  const machine = balancer();
  receive(machine, removed.replace(nonce, other));
  expect(mayHold(machine)).toBe(true);
});

test("a removal ends only if the machine that reported it lists this machine again", () => {
  const machine = balancer();
  machine.write("/etc/keepalived/members", "2000 10.0.0.10 10.0.0.11 10.0.0.12 10.0.0.13\n");
  receive(machine, removed, query("10.0.0.13", 2000), query("10.0.0.12", 3000, "10.0.0.10"));
  expect(mayHold(machine)).toBe(false);
  receive(machine, query("10.0.0.12", 3000));
  expect(mayHold(machine)).toBe(true);
});
