import { join } from "node:path";
import { renderStep } from "../../../components/remote/render";
import { shellSources } from "../../../components/remote/sources";
import { Sandbox } from "./sandbox";

/** Options of {@link runStep}. */
export interface StepRun {
  args?: string[];
  /** The content of each input file, by name. */
  input?: Record<string, string>;
  /** Bash stand-ins, by binary name. In them, `$there` is the sandbox directory. */
  programs?: Record<string, string>;
  /** Files that exist before the step runs, by path relative to the sandbox. */
  files?: Record<string, string>;
  /** Bash code that runs after the loader and before the step. */
  prelude?: string;
  /** Seconds. */
  deadline?: number;
  /**
   * Whether the machine belongs to the step's cluster.
   * @default true
   */
  belongs?: boolean;
}

/** The directories that the loader defines. Each is redirected into the sandbox. */
const directories = { PKI: "/etc/kubernetes/pki", STATE: "/var/lib/kubeadm-ha", LOGS: "/var/log/kubeadm-ha" };

/** The CA certificate identifies the cluster. */
const ca = { "pki/ca.crt": "the cluster's CA\n" };

/** The API endpoint. It is ready unless the test provides its own curl stand-in. */
const admin = { "admin.conf": "    server: https://10.0.0.10:6443\n" };
const ready = { curl: "exit 0" };

/**
 * Runs a complete step locally, using only the binaries of the test machine. Certificates, logs and machine state are
 * in the sandbox directories `pki`, `logs` and `state`.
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
