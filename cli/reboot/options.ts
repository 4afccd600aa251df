import type { ProxyOptions } from "../../components/util/proxy";

interface State {
  deployment: {
    resources: {
      urn: string;
      inputs?: { install?: { proxy?: ProxyOptions }; upgrade?: { maxUnavailable?: number } };
    }[];
  };
}

/** Reads the options of a cluster that apply to a reboot, from a state that was exported with `--show-secrets`. */
export function readOptions(state: string, cluster: string): { proxy?: ProxyOptions; maxUnavailable?: number } {
  const { deployment }: State = JSON.parse(state, revealed);
  const { inputs } = deployment.resources.find(({ urn }) => urn.endsWith(`:KubeadmCluster::${cluster}`)) ?? {};
  return { proxy: inputs?.install?.proxy, maxUnavailable: inputs?.upgrade?.maxUnavailable };
}

/** The key with which Pulumi marks a secret or another special value in a state. */
const signature = "4dabf18193072939515e22adb298388d";

function revealed(_: string, value: Record<string, unknown> | null): unknown {
  return value?.[signature] && typeof value.plaintext === "string" ? JSON.parse(value.plaintext, revealed) : value;
}
