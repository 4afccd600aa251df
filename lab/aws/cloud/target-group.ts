// https://docs.aws.amazon.com/elasticloadbalancing/latest/network/target-group-health-checks.html

import { randomInt } from "node:crypto";
import { connect, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import type { Delays } from "../config";
import { checkHealth } from "./health-check";
import type { Listener } from "./model";

interface Target {
  id: string;
  host: string;
  port: number;
  registered: boolean;
  /** The state that decides about new connections. It follows the health checks after the propagation delay. */
  state: "initial" | "healthy" | "unhealthy";
  clients: Set<Socket>;
  draining?: NodeJS.Timeout;
}

const idleTimeout = 350;

/** A target group as one node of a load balancer sees it, with cross-zone load balancing. */
export class TargetGroup {
  private readonly targets = new Set<Target>();
  private listener!: Listener;

  constructor(
    private readonly localAddress: string,
    private readonly readDelays: () => Delays,
  ) {}

  /** `addresses` has the address of each instance. */
  update(listener: Listener, addresses: Record<string, string>): void {
    this.listener = listener;
    const registered = [...this.targets].filter((target) => target.registered);
    for (const target of registered) if (!(target.id in listener.targets)) this.deregister(target);
    for (const [id, port] of Object.entries(listener.targets)) {
      if (registered.some((target) => target.id === id)) continue;
      const target: Target = { id, host: addresses[id], port, registered: true, state: "initial", clients: new Set() };
      this.targets.add(target);
      void this.watch(target);
    }
  }

  close(): void {
    this.update({ ...this.listener, targets: {} }, {});
  }

  /** Like an NLB, this never tries a second target, and fails open if no target is healthy. */
  forward(client: Socket): void {
    const usable = [...this.targets].filter(({ state }) => state !== "initial");
    const healthy = usable.filter(({ state }) => state === "healthy");
    const candidates = healthy.length > 0 ? healthy : usable;
    client.on("error", () => client.destroy());
    if (candidates.length === 0) {
      reset(client);
      return;
    }
    const { host, port, clients } = candidates[randomInt(candidates.length)];
    const server = connect({ host, port, localAddress: this.localAddress, noDelay: true, allowHalfOpen: true });
    clients.add(client);
    server.on("error", ({ code }: NodeJS.ErrnoException) => {
      // An instance that is off does not answer, so its clients wait.
      if (code === "ENETUNREACH" || code === "EHOSTUNREACH") client.resume();
      else reset(client);
    });
    client.setTimeout(idleTimeout * 1000, () => reset(client));
    client.on("close", () => {
      clients.delete(client);
      server.destroy();
    });
    client.pipe(server).pipe(client);
  }

  private async watch(target: Target): Promise<void> {
    await pause(this.readDelays().registrationDelay * 1000);
    let healthy: boolean | undefined;
    let contrary = 0;
    while (target.registered) {
      const { check } = this.listener;
      const interval = pause(check.interval * 1000);
      const passed = await checkHealth(check, {
        host: target.host,
        port: target.port,
        localAddress: this.localAddress,
      });
      contrary = passed === healthy ? 0 : contrary + 1;
      if (healthy === undefined || contrary >= (passed ? check.healthy : check.unhealthy)) {
        [healthy, contrary] = [passed, 0];
        runAfter(this.readDelays().propagationDelay, () => this.applyHealth(target, passed));
      }
      await interval;
    }
  }

  private applyHealth(target: Target, healthy: boolean): void {
    target.state = healthy ? "healthy" : "unhealthy";
    console.log(new Date().toISOString(), `${target.host} is ${target.state} for ${this.localAddress}`);
    clearTimeout(target.draining);
    if (healthy) return;
    const read = (name: string): string | undefined =>
      this.listener.attributes[`target_health_state.unhealthy.${name}`];
    const seconds = read("connection_termination.enabled") === "false" ? read("draining_interval_seconds") : 0;
    target.draining = runAfter(Number(seconds ?? 0), () => target.clients.forEach(reset));
  }

  private deregister(target: Target): void {
    const read = (name: string): string | undefined => this.listener.attributes[`deregistration_delay.${name}`];
    target.registered = false;
    runAfter(this.readDelays().propagationDelay, () => this.targets.delete(target));
    if (read("connection_termination.enabled") === "true")
      runAfter(Number(read("timeout_seconds")), () => target.clients.forEach(reset));
  }
}

function runAfter(seconds: number, action: () => void): NodeJS.Timeout {
  return setTimeout(action, seconds * 1000).unref();
}

function reset(socket: Socket): void {
  if (!socket.destroyed) socket.resetAndDestroy();
}
