import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { parse } from "yaml";
import { Lab } from "../../support/cluster/lab";
import { root } from "../../support/place";
import { output, poll } from "../../support/process";

/** The tests run outside the emulated network, so a process inside it relays a Unix socket to the endpoint. */
const relay = `const net = require("net"), [path, host] = process.argv.slice(1);
require("fs").rmSync(path, { force: true });
net.createServer((client) => {
  const server = net.connect({ host, port: 6443, noDelay: true });
  require("stream").pipeline(client, server, client, () => server.destroy());
}).listen(path);
process.stdin.on("end", process.exit).resume();`;

/** A copy of the stack lab-aws. */
export class AwsLab extends Lab {
  private relay;
  private host;

  constructor(name: string) {
    super(name, "lab-aws");
  }

  override async end() {
    this.relay?.kill();
    await super.end();
  }

  /** Returns a command line that runs in the emulated network. */
  inside(...command: string[]) {
    return ["env", `STACK=${this.stack}`, join(root, "lab/aws/run"), ...command];
  }

  override kubectlCommand(args: string[]) {
    return this.inside(...super.kubectlCommand(args));
  }

  override trust(kubeconfig: string) {
    const host = new URL(parse(kubeconfig).clusters[0].cluster.server).hostname;
    super.trust(kubeconfig, () => host);
    this.client.socketPath = join(dirname(this.kubeconfig), "endpoint");
    if (host === this.host) return;
    this.host = host;
    this.relay?.kill();
    const [program, ...args] = this.inside("node", "-e", relay, this.client.socketPath, host);
    this.relay = spawn(program, args, { stdio: ["pipe", "ignore", "inherit"] });
  }

  override async up(...args: string[]) {
    const printed = await super.up(...args);
    await poll("the relay to listen", 30, () => this.request("/readyz", 5000));
    return printed;
  }

  /** Runs an update that must fail, and returns its output. */
  async refusedUp(...args: string[]) {
    const { status, output } = await this.pulumi("up", "--yes", "--skip-preview", ...args);
    expect(status, output).not.toBe(0);
    return output;
  }

  /** Calls the EC2 API. moto reads the service and the region from the signature, and does not verify it. */
  ec2(action: string, ...parameters: string[]) {
    const signature = ["--aws-sigv4", `aws:amz:${this.config["aws:region"]}:ec2`, "--user", "lab:lab"];
    const query = [`Action=${action}`, "Version=2016-11-15", ...parameters].join("&");
    return output(this.inside("curl", "-fsS", ...signature, "-d", query, "http://127.0.0.1:5000/"), { deadline: 180 });
  }

  /** The outputs of the instances in the state, by machine name. */
  async instances() {
    const { resources } = JSON.parse((await this.pulumi("stack", "export")).stdout).deployment;
    const instances = resources.filter(({ type }) => type === "aws:ec2/instance:Instance");
    return Object.fromEntries(instances.map(({ urn, outputs }) => [urn.split(`::${this.stack}-aws-`)[1], outputs]));
  }

  /** When each machine last booted. */
  async boots(...machines: string[]) {
    const containers = machines.map((name) => this.container(name));
    return (await this.engine("inspect", "--format", "{{.State.StartedAt}}", ...containers)).trim().split("\n");
  }

  /** The names of the nodes that are cordoned or not Ready. */
  async unavailable() {
    const isReady = ({ status }) => status.conditions.some(({ type, status }) => type === "Ready" && status === "True");
    const { items } = await this.get("nodes");
    return items.filter((node) => node.spec.unschedulable || !isReady(node)).map(({ metadata }) => metadata.name);
  }

  async expectEmptyPreview() {
    const { status, output } = await this.pulumi("preview", "--expect-no-changes", "--diff");
    expect(status, output).toBe(0);
  }
}

/** Saves a minute for each stop of an API server, if the load balancer has no delays. aws-upgrade tests the default. */
export const quickShutdown = { apiServer: { extraArgs: { "shutdown-delay-duration": "15s" } } };
