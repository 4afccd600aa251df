import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { clusterAddresses } from "../../machine-spec/machine";
import { changeToken } from "../../remote/change-token";
import { childOptions, runOn, withDependencies } from "../../remote/run-on";
import { runOnEach } from "../../remote/run-on-any";
import type { ManagedMachine } from "../../remote/takeovers";
import { fingerprint } from "../../util/fingerprint";
import { type ProxyOptions, proxyFiles } from "../../util/proxy";
import { nodeLocalConfig } from "../haproxy";

export interface ApiProxiesArgs {
  controlPlanes: ManagedMachine[];
  /** The control-plane nodes and the workers. */
  nodes: ManagedMachine[];
  /** One resource for each of the `nodes`, after which packages can be installed on that node. */
  prepared: pulumi.Resource[];
  /** The cluster CA's certificate in PEM. */
  caCertificate: pulumi.Input<string>;
  /** The CA certificate, followed by its issuers. */
  trusted: pulumi.Input<string>;
  /** The HTTP proxies for the distribution's package repositories. */
  proxy?: ProxyOptions;
}

const unit = "kubeadm-ha-api-proxy.service";
const settings = { [unit]: readFileSync(join(__dirname, unit), "utf8"), "haproxy.cfg": nodeLocalConfig() };

/** Runs HAProxy on every node, as that node's endpoint. ARCHITECTURE.md explains how the lists stay current. */
export class ApiProxies extends pulumi.ComponentResource {
  /** One line with the name and address of each control-plane node. */
  readonly list: pulumi.Output<string>;
  private readonly started = new Map<string, pulumi.Resource>();
  private readonly listToken: pulumi.Output<string>;

  constructor(
    private readonly name: string,
    private readonly args: ApiProxiesArgs,
    opts: pulumi.ComponentResourceOptions,
  ) {
    super("kubeadm-ha:index:ApiProxies", name, {}, opts);
    const options = childOptions(this, opts);
    this.list = clusterAddresses(args.controlPlanes).apply((all) =>
      all.map(({ name, address }) => `${name} ${address}\n`).join(""),
    );
    this.listToken = changeToken("apiServerList", name, [this.list.apply((text) => fingerprint(text))], options);
    // The CAs are tracked, because a node that misses a phase of a rotation could no longer reach any API server.
    const input = { ...settings, "trusted.crt": args.trusted, "pki/ca.crt": args.caCertificate };
    const untracked = this.list.apply((list) => ({ "control-planes": list, ...proxyFiles(args.proxy) }));
    for (const [i, machine] of args.nodes.entries()) {
      const step = { machine, args: [], input, untracked, deadline: 900 };
      this.started.set(machine.name, runOn("startApiProxy", name, step, withDependencies(options, args.prepared[i])));
    }
  }

  /** Returns the resource that starts the proxy on a node. */
  startedOn({ name }: ManagedMachine): pulumi.Resource | undefined {
    return this.started.get(name);
  }

  /** Sends the list to every reachable node, after the resources in `dependsOn`. */
  updateLists(dependsOn: pulumi.Resource[]): pulumi.Resource {
    const { controlPlanes, nodes, caCertificate } = this.args;
    const step = {
      machines: nodes,
      args: [controlPlanes.map(({ name }) => name).join(",")],
      input: { "control-planes": this.list, "pki/ca.crt": caCertificate },
      deadline: 120,
      replaceOn: [this.listToken],
      skipped: "so it updates its list of API servers when it returns",
    };
    const updated = runOnEach("updateApiProxies", this.name, step, { parent: this, dependsOn });
    this.registerOutputs();
    return updated;
  }
}
