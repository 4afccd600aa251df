import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const ipv6 = "fd770000000000000000000000000010";
const arpReply = (mac: string, address: string) => `0001080006040002${mac}${address}02000000001100000000`;
const advertisement = (mac: string, address: string) => `8800abcd60000000${address}0201${mac}`;

test.each([
  ["10.0.0.10", arpReply, "0a00000a", "0a00000b"],
  ["fd77::10", advertisement, ipv6, ipv6.replace(/10$/, "11")],
])("lists every machine that answers for %s, and no other machine", (address, reply, wanted, unrelated) => {
  const packets = reply("0200000000aa", wanted) + reply("0200000000bb", unrelated) + reply("0200000000cc", wanted);
  const machine = new Elsewhere({ socat: `cat >/dev/null; printf '${packets.replaceAll(/../g, "\\x$&")}'` });
  machine.write("/sys/class/net/eth0/address", "02:00:00:00:00:11\n");
  machine.write("/sys/class/net/eth0/ifindex", "2\n");
  expect(machine.run(["shell/host/neighbour"], `neighbour_holders ${address} eth0`).stdout).toBe(
    "02:00:00:00:00:aa\n02:00:00:00:00:cc\n",
  );
});
