// Some scripts stay installed on the machines. They share one update rule: the step that installs a script has the
// script's `codeRevision` as a trigger, and restarts no Kubernetes component. The script's text is never a tracked input
// file, because a rollout would treat a fix as a configuration change.

import type * as pulumi from "@pulumi/pulumi";
import { fingerprint } from "../util/fingerprint";
import type { InstalledScript } from "./archive";
import { runOn, type Step } from "./run-on";
import { shellSources } from "./sources";
import { blankComments } from "./strip";
import type { ManagedMachine } from "./takeovers";

/** Returns a script and its libraries, without comments and empty lines. */
function readCode(script: string): string[] {
  return Object.values(shellSources(script)).map((text) => blankComments(text).replaceAll(/\n+/g, "\n"));
}

/** Cached, because a stack installs the same few scripts on all of its machines. */
const revisions = new Map<string, string>();

/** Returns a trigger that changes with the code of the scripts or of their libraries, but not with a comment. */
export function codeRevision(scripts: string[]): string {
  const key = scripts.join(" ");
  const revision = revisions.get(key) ?? `code ${fingerprint(...scripts.flatMap(readCode))}`;
  revisions.set(key, revision);
  return revision;
}

/** Returns the scripts as input files, as a step with `installs` receives them. */
export function scriptFiles(scripts: string[]): Record<string, string> {
  return Object.fromEntries(scripts.map((script) => [script.replace(/.*\//, ""), shellSources(script)[script]]));
}

/** The scripts of the services that a join or a rollout sets up on control-plane nodes and etcd members. */
export const serviceScripts: InstalledScript[] = ["control-plane/approver/approve.sh", "backup/backup.sh"];

/**
 * Updates those `serviceScripts` that a machine has, and installs the service for drains on a control-plane node. It
 * must not wait for other machines, because their joins may need the fixed approver.
 */
export function updateScripts(
  kind: "updateScripts" | "updateEtcdScripts",
  component: string,
  machine: ManagedMachine,
  opts: pulumi.CustomResourceOptions,
): Step {
  const scripts = kind === "updateScripts" ? [...serviceScripts, "shell/kube/relay.sh"] : serviceScripts;
  const code = { installs: serviceScripts, also: [codeRevision(scripts)] };
  return runOn(kind, component, { machine, args: [], input: {}, deadline: 120, ...code }, opts);
}
