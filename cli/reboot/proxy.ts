import type { ProxyOptions } from "../../components/util/proxy";

interface State {
  deployment: { resources: { urn: string; inputs?: { install?: { proxy?: ProxyOptions } } }[] };
}

/** Reads a cluster's `install.proxy` from a state that was exported with `--show-secrets`. */
export function readProxy(state: string, cluster: string): ProxyOptions | undefined {
  const { deployment }: State = JSON.parse(state, revealed);
  return deployment.resources.find(({ urn }) => urn.endsWith(`:KubeadmCluster::${cluster}`))?.inputs?.install?.proxy;
}

/** The key with which Pulumi marks a secret or another special value in a state. */
const signature = "4dabf18193072939515e22adb298388d";

function revealed(_: string, value: Record<string, unknown> | null): unknown {
  return value?.[signature] && typeof value.plaintext === "string" ? JSON.parse(value.plaintext, revealed) : value;
}
