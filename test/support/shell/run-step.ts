import { join } from "node:path";
import { renderStep } from "../../../components/remote/render";
import { shellSources } from "../../../components/remote/sources";
import { Sandbox } from "./sandbox";

/** Options of {@link runStep}. */
export interface StepRun {
  args?: string[];
  /** The content of each input file, by name. */
  input?: Record<string, string>;
  /** Maps a binary's name to bash code that runs instead of it. In that code, `$there` is the sandbox directory. */
  programs?: Record<string, string>;
  /** Files that exist before the script runs, by path relative to the sandbox directory. */
  files?: Record<string, string>;
  /** Bash code that runs after shell/load.sh and before the script under test. */
  prelude?: string;
  /** The script's time limit, in seconds. */
  deadline?: number;
  /**
   * Whether the machine belongs to the step's cluster.
   * @default true
   */
  belongs?: boolean;
}

/** The directory variables that shell/load.sh defines. `runStep` points each of them into the sandbox. */
const directories = { PKI: "/etc/kubernetes/pki", STATE: "/var/lib/kubeadm-ha", LOGS: "/var/log/kubeadm-ha" };

/** A fake CA certificate. Scripts compare it with the machine's CA to check that the machine is in this cluster. */
const ca = { "pki/ca.crt": "the cluster's CA\n" };

/** A kubeconfig with the API endpoint. The endpoint is ready unless the test provides its own fake curl. */
const admin = { "admin.conf": "    server: https://10.0.0.10:6443\n" };
const ready = { curl: "exit 0" };

/**
 * Runs a script locally, in the form in which Pulumi sends it to a machine. Certificates, logs and machine state are in
 * the sandbox directories `pki`, `logs` and `state`.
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
