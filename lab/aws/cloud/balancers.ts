import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { readDelays } from "../config";
import type { Cloud } from "./model";
import { TargetGroup } from "./target-group";

/** The Network Load Balancers: their DNS names, and a TCP proxy for each listener in each zone. */
export class Balancers {
  private readonly proxies = new Map<string, { server: Server; group: TargetGroup }>();
  private hosts = "";

  constructor(
    private readonly folder: string,
    private readonly client: string,
  ) {}

  update({ balancers, instances }: Cloud): void {
    const unused = new Map(this.proxies);
    const addresses = Object.fromEntries(instances.map(({ id, address }) => [id, address]));
    for (const { nodes, listeners } of balancers)
      for (const { address, front } of nodes)
        for (const listener of listeners) {
          const key = `${front}:${listener.port}`;
          const proxy = this.proxies.get(key) ?? this.listen(address, front, listener.port);
          this.proxies.set(key, proxy);
          unused.delete(key);
          proxy.group.update(listener, addresses);
        }
    for (const [key, { server, group }] of unused) {
      server.close();
      group.close();
      this.proxies.delete(key);
    }
    const hosts = balancers.flatMap(({ dnsName, nodes }) => nodes.map(({ front }) => `${front} ${dnsName}\n`)).join("");
    if (hosts !== this.hosts) writeFileSync(`${this.folder}/dns/hosts`, hosts);
    this.hosts = hosts;
  }

  private listen(address: string, front: string, port: number): { server: Server; group: TargetGroup } {
    // With `ip address add`, a client in this namespace would connect from the load balancer's own address.
    for (const each of [address, front])
      execFileSync("ip", ["route", "replace", "local", each, "dev", "lo", "src", this.client]);
    const group = new TargetGroup(address, () => readDelays(this.folder));
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => group.forward(socket));
    return { server: server.listen(port, front), group };
  }
}
