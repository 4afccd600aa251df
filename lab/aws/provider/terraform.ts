// A client for version 5 of Terraform's plugin protocol.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { createClient } from "./reflection";

/** The folder with the Terraform provider and its schemas. */
export const folder = `${process.env.KUBEADM_HA_AWS_PROVIDER}`;

export type Call = <Response>(method: string, request: object) => Promise<Response>;

/** Starts terraform-provider-aws, which ends with this process. Its calls throw if they return errors. */
export async function startTerraformProvider(): Promise<Call> {
  const env = {
    ...process.env,
    TF_LOG_SDK: "off",
    TF_LOG_PROVIDER_AWS: "off",
    PLUGIN_PROTOCOL_VERSIONS: "5",
    TF_PLUGIN_MAGIC_COOKIE: "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2",
  };
  const args = ["--pdeathsig", "KILL", join(folder, "terraform-provider-aws")];
  const child = spawn("setpriv", args, { env, stdio: ["ignore", "pipe", "ignore"] });
  const [handshake] = await once(createInterface(child.stdout), "line", { signal: AbortSignal.timeout(120_000) });
  const client = await createClient(`unix:${handshake.split("|")[3]}`, "tfplugin5.Provider");
  return async (method, request) => {
    const response = await promisify(client[method]).call(client, request);
    const diagnostics: Record<"severity" | "summary" | "detail", string>[] = response.diagnostics;
    const errors = diagnostics.filter(({ severity }) => severity === "ERROR");
    if (errors.length > 0) throw new Error(errors.map(({ summary, detail }) => `${summary} ${detail}`).join("; "));
    return response;
  };
}
