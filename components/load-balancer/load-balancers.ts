import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { placeProblems, reachProblems, sshProblems } from "../machine-spec/checks";
import { warnOfMissingIds } from "../machine-spec/identity-warning";
import { listProblems, withPaths } from "../machine-spec/machine-lists";
import {
  derived,
  listAddresses,
  listNames,
  type NamedComponent,
  nameConflicts,
  reserveNames,
  sharedAddress,
} from "../machine-spec/names";
import { deferredProblems, plainValues } from "../machine-spec/plain-values";
import { machineShapeProblems } from "../machine-spec/schema";
import { agentProblems } from "../remote/agent";
import { announceDisruptions } from "../remote/disruptions";
import { lifecycleOptions } from "../remote/lifecycle";
import { StateRecord } from "../remote/record";
import { childOptions } from "../remote/run-on";
import { type Removal, Removals } from "../remote/run-on-delete";
import { anyTakeovers, withTakeovers } from "../remote/takeovers";
import { noCertificate, readCertificates } from "../util/certificates";
import { refuseProblems, userError } from "../util/errors";
import { checks, type Problem } from "../util/problems";
import { proxyProblems } from "../util/proxy";
import { proxySchema } from "../util/proxy-schema";
import { shapeProblems } from "../util/schema-errors";
import { hasProtectOption } from "../util/sdk-internals";
import { unixLines } from "../util/text";
import type { LoadBalancersArgs } from "./args";
import { balancerProblems, sharingProblems } from "./checks";
import { createBalancers, endpointAt } from "./load-balancer";
import { LoadBalancerKind } from "./options";
import { Protection } from "./protection";
import { loadBalancerSchema } from "./schema";

/**
 * One load balancer, or two that share a virtual IP, in front of the API servers of any Kubernetes cluster. The load
 * balancers start even if no API server is running, so `kubeadm init` can already use their endpoint.
 */
export class LoadBalancers extends pulumi.ComponentResource {
  /** The API endpoint, as `host:port`. A resource that uses this output waits until the load balancers are running. */
  readonly endpoint: pulumi.Output<string>;

  constructor(name: string, args: LoadBalancersArgs, opts?: pulumi.ComponentResourceOptions) {
    const problems = argumentProblems(args, () => named(name, args, opts));
    refuseProblems(problems, `LoadBalancers "${name}"`);
    reserveNames(named(name, args, opts));
    const { machines, controlPlanes, kind, virtualAddress } = args;
    const caCertificate = pulumi.output(args.caCertificate).apply((text) => {
      const problem = caProblem(text, kind);
      if (problem !== undefined) throw userError(`LoadBalancers "${name}": caCertificate ${problem}`);
      return unixLines(text);
    });
    const names = (list: { name: string }[]) => list.map((each) => each.name);
    const ownOpts: OwnOptions = { ...lifecycleOptions(opts), leaves: [] };
    super(
      "kubeadm-ha:index:LoadBalancers",
      name,
      { machines: names(machines), controlPlanes: names(controlPlanes), kind, virtualAddress },
      ownOpts,
    );
    void warnOfMissingIds(machines, opts);
    void announceDisruptions({ name, loadBalancers: machines }, this);
    // The presence of this record in the Pulumi state also shows that the state has no delete commands from an earlier
    // version of kubeadm-ha.
    const record = new StateRecord(`${name}-balancers`, z.object({ hasProtection: z.boolean().optional() }), this);
    const removals = new Removals(record.previous);
    const { loadBalancers, leaves } = createBalancers(
      name,
      { ...args, machines: withTakeovers(machines, anyTakeovers), caCertificate, removals },
      childOptions(this, opts),
    );
    ownOpts.leaves.push(...leaves);
    const protect = hasProtectOption(opts);
    // Pulumi cannot delete a protected resource, so the resource stays in the program after the option is removed.
    const hasProtection = record.previous.then((previous) => {
      if (!protect && !previous?.hasProtection) return undefined;
      // As its parent, the record is not deleted by a destroy that fails on this resource.
      new Protection(name, { parent: record, dependsOn: [...loadBalancers, ...leaves], protect });
      return true;
    });
    record.write({ hasProtection }, removals.updated());
    this.endpoint = pulumi
      .all([endpointAt(machines[0], virtualAddress), ...loadBalancers.map((balancer) => balancer.configured)])
      .apply(([endpoint]) => endpoint);
    this.registerOutputs({ endpoint: this.endpoint });
  }

  /**
   * Makes a `dependsOn` on this component also wait for the resources that stop the load balancers on deletion. Those
   * resources are registered only after the constructor returns.
   */
  protected override async initialize(
    _inputs?: pulumi.Inputs,
    opts?: pulumi.ComponentResourceOptions,
  ): Promise<object> {
    // Pulumi calls this from `super`. Awaiting lets the constructor finish first.
    await Promise.resolve();
    await Promise.all((opts as OwnOptions).leaves);
    return {};
  }
}

/** The options that the constructor passes to Pulumi, and that Pulumi passes to `initialize`. */
interface OwnOptions extends pulumi.ComponentResourceOptions {
  /**
   * The resources that stop the load balancers on deletion. This is not a field of `LoadBalancers`, because a Pulumi
   * component package exposes every field as an output.
   */
  leaves: Removal[];
}

const optionsSchema = loadBalancerSchema.extend({ proxy: proxySchema.optional(), timeSync: z.boolean().optional() });
const expectedCa = "the cluster CA certificate in PEM format (/etc/kubernetes/pki/ca.crt on a control-plane node)";

function named(name: string, args: LoadBalancersArgs, opts?: pulumi.ComponentResourceOptions): NamedComponent {
  const machines = withPaths(plainValues(args.machines), "machines");
  const names = listNames(machines);
  return {
    word: "load balancers",
    name,
    parent: opts?.parent,
    names: [
      ...derived("LoadBalancer", name, names),
      ...(args.virtualAddress === undefined ? [] : derived("VirtualAddress", `${name}-virtual-address`, names)),
    ],
    addresses: [...listAddresses(machines), ...sharedAddress("virtualAddress", args.virtualAddress, machines)],
  };
}

function argumentProblems(args: LoadBalancersArgs, component: () => NamedComponent): Problem[] {
  const { machines, controlPlanes, caCertificate, ...options } = plainValues(args);
  const listErrors = listProblems({ machines, controlPlanes });
  if (listErrors.length > 0) return listErrors;
  const deferred = deferredProblems(args, [/^(machines|controlPlanes)\[/, /^caCertificate$/]);
  if (deferred.length > 0) return deferred;
  const balancers = withPaths(machines, "machines");
  const all = [...balancers, ...withPaths(controlPlanes, "controlPlanes")];
  const shape = [...shapeProblems(optionsSchema, options), ...machineShapeProblems(all)];
  // The checks below rely on correct types. They still run if only `kind` is invalid.
  if (shape.some(({ path }) => path !== "kind")) return shape;
  const plan = { options, machines: balancers, all };
  const { problems, check } = checks();
  problems.push(
    ...shape,
    ...sshProblems(balancers),
    ...placeProblems(all),
    ...reachProblems(all),
    ...sharingProblems(plan, ""),
    ...balancerProblems(plan, ""),
    ...proxyProblems(options.proxy, "proxy"),
    ...agentProblems(),
    ...nameConflicts(component()),
  );
  const count = `${machines.length} load balancers`;
  check([1, 2].includes(machines.length), "machines", `${count}; allowed: 1, or 2 with virtualAddress`);
  check(controlPlanes.length > 0, "controlPlanes", "0 control-plane nodes; expected: at least 1");
  check("caCertificate" in args, "caCertificate", `missing; expected: ${expectedCa}`);
  const caError = caCertificate === undefined ? undefined : caProblem(caCertificate, options.kind);
  check(caError === undefined, "caCertificate", caError ?? "");
  return problems;
}

/** Validates the CA certificate with which the health checks verify the API servers. */
function caProblem(text: string, kind?: LoadBalancerKind): string | undefined {
  const chain = readCertificates(text);
  if (chain === undefined) return noCertificate(text);
  // NGINX does not verify the API servers' certificates, so it needs no root CA.
  if (kind === LoadBalancerKind.Nginx || chain.some((each) => each.subject === each.issuer)) return undefined;
  return (
    "is an intermediate CA without its root; expected: the certificate followed by its issuers up to the root " +
    "(the `trusted` output of a Pki component has this chain)"
  );
}
