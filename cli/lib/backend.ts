import { pulumi } from "./pulumi";

/** `remote` is a self-managed backend on the network, such as S3. `cloud` is Pulumi Cloud. */
export type Backend = "file" | "remote" | "cloud";

/** Pulumi reads this option only from the environment, so no file of a project can set it. */
export const compressionCommand = "export PULUMI_DIY_BACKEND_GZIP=true";

/** Returns undefined if Pulumi is not installed or not logged in. The result is used only for advice. */
export async function readBackend(): Promise<Backend | undefined> {
  try {
    const { url }: { url: string } = JSON.parse(await pulumi(["whoami", "--json", "--non-interactive"]));
    if (url.startsWith("file:")) return "file";
    return /^https?:/.test(url) ? "cloud" : "remote";
  } catch {
    return undefined;
  }
}
