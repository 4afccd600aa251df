import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";

/** Seconds from 1900, where NTP's time starts, to 1970. */
const epoch = 2_208_988_800;

/** Serves the host's time by SNTP (RFC 4330), because the VM must not query a public server. */
export async function serveTime(address: string): Promise<Socket> {
  const socket = createSocket("udp4", (request, client) => {
    if (request.length < 48) return;
    const reply = Buffer.alloc(48);
    // No leap second, version 4, server mode; stratum 1; poll interval; precision.
    reply.set([0x24, 1, 6, 0xec]);
    request.copy(reply, 24, 40, 48);
    const now = ((BigInt(Date.now()) + BigInt(epoch) * 1000n) << 32n) / 1000n;
    for (const offset of [16, 32, 40]) reply.writeBigUInt64BE(BigInt.asUintN(64, now), offset);
    socket.send(reply, client.port, client.address);
  });
  await once(socket.bind(123, address), "listening");
  return socket;
}
