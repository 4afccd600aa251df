import * as pulumi from "@pulumi/pulumi";
import { instanceOf } from "../machine-spec/machine";
import { changeToken } from "../remote/change-token";
import { childOptions, withDependencies } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { resolveOptions } from "../remote/secrets";
import type { ManagedMachine } from "../remote/takeovers";
import { userError } from "../util/errors";
import { requireText } from "../util/files";
import { fingerprint, hasGuessableSecret, registerGuessableSecret, secretFingerprint } from "../util/fingerprint";
import { notRecovered } from "../util/problems";
import { type ProxyOptions, proxyFiles } from "../util/proxy";
import { unixLines } from "../util/text";
import { hasSecretObject, manifestProblem } from "./manifest";
import type { Addon } from "./options";

export interface AddonsArgs {
  addons: Addon[];
  /** The control-plane nodes. Any of them can apply an add-on. */
  controlPlanes: ManagedMachine[];
  /** All nodes, including the control-plane nodes. */
  nodes: ManagedMachine[];
  caCertificate: pulumi.Input<string>;
  proxy?: ProxyOptions;
  /** A new `generation` creates an empty cluster, so every add-on is applied again. */
  generation: string;
}

const defaultTimeout = 600;

/** An add-on with the input files of apply.sh, and a value that changes if the add-on must be applied again. */
interface Prepared {
  addon: Addon;
  files: pulumi.Output<Record<string, string>>;
  revision: pulumi.Output<string>;
}

/**
 * Applies the add-ons in order. The constructor applies the CNI and the add-ons before it, because the rest of the
 * update needs a pod network. `applyRemaining` applies the others, because they may need the nodes' final labels and
 * taints.
 */
export class Addons extends pulumi.ComponentResource {
  /** The step that ends when the nodes are Ready, and the CNI's revision. Undefined if no add-on is the CNI. */
  readonly network?: { ready: pulumi.Resource; revision: pulumi.Output<string> };
  private readonly remaining: Prepared[];
  private readonly token: pulumi.Output<string>;
  /** The options of the next step, which depends on all earlier steps. */
  private next: pulumi.CustomResourceOptions;

  constructor(
    private readonly name: string,
    private readonly args: AddonsArgs,
    opts: pulumi.ComponentResourceOptions,
  ) {
    super("kubeadm-ha:index:Addons", name, {}, opts);
    this.next = childOptions(this, opts);
    const all = args.addons.map((addon) => prepare(addon, args));
    const revisions = all.map(({ revision }) => revision);
    this.token = changeToken("addonList", name, [args.generation, ...revisions], this.next);
    const cni = all.findIndex(({ addon }) => addon.cni);
    for (const each of all.slice(0, cni + 1)) this.apply(each, "before-rollout");
    if (cni >= 0) this.network = { ready: this.awaitNodes(all[cni]), revision: revisions[cni] };
    this.remaining = all.slice(cni + 1);
  }

  /** Applies the remaining add-ons, then deletes the objects to prune. Returns the last step. */
  applyRemaining(after: pulumi.Resource): pulumi.Resource {
    this.next = withDependencies(this.next, after);
    for (const each of this.remaining) this.apply(each, "after-rollout");
    const { controlPlanes: machines, caCertificate } = this.args;
    const input = { listed: this.listed(), "pki/ca.crt": caCertificate };
    const step = { machines, args: [], input, deadline: 900, replaceOn: [this.token] };
    return runOnAny("pruneAddons", this.name, step, this.next);
  }

  private listed(): string {
    return this.args.addons.map(({ name }) => name).join("\n");
  }

  private apply({ addon: { name, timeoutSeconds = defaultTimeout }, files, revision }: Prepared, stage: string): void {
    const { controlPlanes: machines, caCertificate, generation } = this.args;
    const input = pulumi
      .all([files, revision, caCertificate])
      .apply(([own, revision, ca]) => ({ ...own, revision, listed: this.listed(), "pki/ca.crt": ca }));
    const step = runOnAny(
      "applyAddon",
      this.name,
      {
        machines,
        subject: name,
        args: [name, stage],
        input,
        deadline: timeoutSeconds,
        replaceOn: [revision, generation],
      },
      // If the old step stayed in the state after a failed change, reverting the change would apply nothing.
      { ...this.next, deleteBeforeReplace: true },
    );
    this.next = withDependencies(this.next, step);
  }

  private awaitNodes({ addon: { name, timeoutSeconds = defaultTimeout }, revision }: Prepared): pulumi.Resource {
    const { controlPlanes: machines, nodes, caCertificate, generation } = this.args;
    const names = nodes.map((node) => node.name).join("\n");
    const instances = pulumi.all(nodes.map(instanceOf)).apply((ids) => fingerprint(names, ...ids));
    const input = { nodes: names, "pki/ca.crt": caCertificate };
    const step = {
      machines,
      args: [name],
      input,
      deadline: timeoutSeconds,
      replaceOn: [revision, generation, instances],
    };
    return runOnAny("awaitNodes", this.name, step, this.next);
  }
}

function prepare(addon: Addon, { proxy }: AddonsArgs): Prepared {
  const { name, namespace, manifest, file, url, sha256 = "", cni = false, prune = false, wait = true } = addon;
  const given = file === undefined ? manifest : requireText(`add-on ${name}:`, file);
  const content = resolveOptions(given).apply((text) =>
    url === undefined ? manifestFiles(name, text ?? "") : { url, sha256: sha256.toLowerCase(), ...proxyFiles(proxy) },
  );
  const switches = Object.entries({ cni, prune, wait }).flatMap(([key, on]) => (on ? [key] : []));
  const settings = [
    ...switches.map((key) => [key, ""]),
    ...(namespace === undefined ? [] : [["namespace", namespace]]),
  ];
  return {
    addon,
    files: content.apply((files): Record<string, string> => ({ ...files, ...Object.fromEntries(settings) })),
    revision: pulumi
      .unsecret(content)
      .apply((files: Record<string, string>) =>
        fingerprint(
          name,
          files.sha256 ?? secretFingerprint(files["manifest.yaml"]),
          ...settings.flat().filter(Boolean),
        ),
      ),
  };
}

function manifestFiles(name: string, given: string): Record<string, string> {
  if (given === notRecovered) return { "manifest.yaml": "", "not-recovered": "" };
  // An Output was not known when the arguments were validated.
  const problem = manifestProblem(given);
  if (problem !== undefined) throw userError(`the manifest of the add-on ${name}${problem}`);
  const text = unixLines(given);
  const secret = hasGuessableSecret(given) || hasSecretObject(text);
  if (secret) registerGuessableSecret(text);
  return { "manifest.yaml": text, ...(secret && { secret: "" }) };
}
