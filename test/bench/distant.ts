/**
 * Runs a command as if it were far from the machines. Usage: `distant.ts MILLISECONDS COMMAND...`, with the round-trip
 * time. Prints "SECONDS CONNECTIONS CRITICAL ROUND-TRIPS" (see connections.ts), and the command's output on stderr.
 *
 * The command runs in a network namespace whose only route is a TUN device. socat passes that device's packets to this
 * process, which delays them. Unlike netem, this needs no kernel module. It also delays TCP's handshake and slow start.
 */
import { createSocket, type RemoteInfo } from "node:dgram";
import { once } from "node:events";
import { output, poll, Running, run } from "../support/process";
import { SshConnections } from "./connections";

const namespace = "kubeadm-ha-bench";
const machines = "10.89.60.0/24";

/** A TUN device on this computer, whose packets are the datagrams of `socket`. */
class Device {
  readonly socket = createSocket({ type: "udp4", recvBufferSize: 2 ** 22 });
  private socat?: Running;
  private peer?: RemoteInfo;

  constructor(readonly name: string) {}

  async create(): Promise<void> {
    await once(this.socket.bind(0, "127.0.0.1"), "listening");
    const peer = createSocket("udp4").bind(0, "127.0.0.1");
    await once(peer, "listening");
    this.peer = peer.address() as RemoteInfo;
    await once(peer.close(), "close");
    const udp = `UDP:127.0.0.1:${this.socket.address().port},bind=127.0.0.1:${this.peer.port},rcvbuf=${2 ** 22}`;
    this.socat = new Running(["socat", `TUN,tun-name=${this.name},iff-no-pi`, udp], { deadline: 3600 }).raisePriority();
    await poll(`the device ${this.name}`, 10, () => output(["ip", "link", "show", this.name]));
  }

  send(packet: Buffer): void {
    if (this.peer) this.socket.send(packet, this.peer.port, this.peer.address);
  }

  remove(): void {
    this.peer = undefined;
    this.socat?.crash();
    this.socket.close();
  }
}

async function connect(client: Device, gateway: Device): Promise<void> {
  const commands = [
    `netns add ${namespace}`,
    `address add 10.89.59.1/30 dev ${gateway.name}`,
    `link set ${gateway.name} up`,
    `link set ${client.name} netns ${namespace}`,
    `-n ${namespace} address add 10.89.59.2/30 dev ${client.name}`,
    `-n ${namespace} link set ${client.name} up`,
    `-n ${namespace} link set lo up`,
    `-n ${namespace} route add ${machines} dev ${client.name}`,
  ];
  for (const command of commands) await output(["ip", ...command.split(" ")]);
}

async function main(milliseconds: number, command: string[]): Promise<void> {
  const [client, gateway] = [new Device("bench-client"), new Device("bench-gateway")];
  const connections = new SshConnections();
  const delay = (deliver: () => void): void =>
    milliseconds > 0 ? void setTimeout(deliver, milliseconds / 2) : deliver();
  client.socket.on("message", (packet) => {
    connections.record(packet, performance.now());
    delay(() => gateway.send(packet));
  });
  gateway.socket.on("message", (packet) =>
    delay(() => {
      connections.record(packet, performance.now());
      client.send(packet);
    }),
  );
  try {
    // An interrupted run may have left the namespace.
    await run(["ip", "netns", "delete", namespace]);
    await Promise.all([client.create(), gateway.create()]);
    await connect(client, gateway);
    const start = performance.now();
    const running = new Running(["nsenter", `--net=/run/netns/${namespace}`, ...command], { deadline: 1500 });
    for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => running.crash());
    const { status, output } = await running.ended;
    const seconds = ((performance.now() - start) / 1000).toFixed(1);
    process.stderr.write(output);
    console.log(seconds, ...Object.values(connections.count()).map(String));
    process.exitCode = status ?? 1;
  } finally {
    client.remove();
    gateway.remove();
    await run(["ip", "netns", "delete", namespace]);
  }
}

void main(Number(process.argv[2]), process.argv.slice(3));
