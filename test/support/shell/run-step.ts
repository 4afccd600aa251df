import { join } from "node:path";
import { renderStep } from "../../../components/remote/render";
import { shellSources } from "../../../components/remote/sources";
import { Sandbox } from "./sandbox";

/** What a step is run with. */
export interface StepRun {
  /** Its arguments. */
  args?: string[];
  /** Input files: text by name. */
  input?: Record<string, string>;
  /** Stand-ins for programs: lines of bash by name, to which `$there` is the directory of the run. */
  programs?: Record<string, string>;
  /** Files that are there before, by path below the directory of the run. */
  files?: Record<string, string>;
  /** Lines of bash that run after the loader, before the step. */
  prelude?: string;
  /** Seconds. */
  deadline?: number;
  /**
   * Whether the machine is in the cluster that the step is for.
   * @default true
   */
  belongs?: boolean;
}

/** Directories of a machine that the loader names, and where the run has them. */
const directories = { PKI: "/etc/kubernetes/pki", STATE: "/var/lib/kubeadm-ha", LOGS: "/var/log/kubeadm-ha" };

/** By which a cluster is known. */
const ca = { "pki/ca.crt": "the cluster's CA\n" };

/** Where its API is, which is ready unless a run has its own answers. */
const admin = { "admin.conf": "    server: https://10.0.0.10:6443\n" };
const ready = { curl: "exit 0" };

/**
 * Runs a whole step on this machine, of which it sees nothing but the programs: certificates, logs and what is known of
 * the machine are `pki`, `logs` and `state` in a directory of this run.
 */
export function runStep(script: string, run: StepRun) {
  const { args = [], input = {}, programs = {}, files = {}, deadline = 60, belongs = true } = run;
  const sandbox = new Sandbox({ ...ready, ...programs });
  for (const [path, text] of Object.entries({ ...admin, ...(belongs ? ca : {}), ...files })) sandbox.write(path, text);
  const sources: Record<string, string> = { ...shellSources(script) };
  for (const [name, path] of Object.entries(directories))
    sources["shell/load.sh"] = sources["shell/load.sh"].replace(
      `${name}=${path}`,
      `${name}=${join(sandbox.there, name.toLowerCase())}`,
    );
  sources["shell/load.sh"] += run.prelude ?? "";
  if (sources["shell/kube/api.sh"])
    sources["shell/kube/api.sh"] = sources["shell/kube/api.sh"].replace(
      "/etc/kubernetes/admin.conf",
      join(sandbox.there, "admin.conf"),
    );
  return sandbox.run(["-s", "--", ...args], {
    input: renderStep({ script, sources, input: { ...ca, ...input }, deadline }),
    timeout: 60_000,
  });
}
