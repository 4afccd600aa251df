// Reads the settings of a control-plane component from the manifests that its nodes run.

import type { ExtraVolume } from "../../components/kubeadm/options";
import { withoutEmpty } from "../lib/json";
import { agreed, differences, type Warn } from "./compare";
import type { InspectedNode, StaticPod } from "./facts";
import { type ComponentSection, type Pod, valuesByName } from "./objects";

export interface PodSettings {
  extraArgs: Record<string, string>;
  extraEnvs: Record<string, string>;
  extraVolumes: ExtraVolume[];
}

/** The parts of a manifest that have a stack option, and the rest. */
interface ManifestParts {
  flags: Record<string, string>;
  envs: Record<string, string>;
  volumes: Record<string, ExtraVolume>;
  rest: object;
}

/** These etcd flags depend on how a member joined. */
const joinFlags = /^(name|initial-cluster(-state)?)$/;

/**
 * Combines `recorded`, the component's section of the ClusterConfiguration, with the edits to its manifests. An edit is
 * any difference from the manifest that kubeadm generates on the same node.
 */
export function podSettings(
  pod: StaticPod,
  recorded: ComponentSection | undefined,
  nodes: InspectedNode[],
  warn: Warn,
): PodSettings {
  const manifests = nodes.map(({ node, documents }) => {
    const own: Warn = (message) => warn(`${pod}: ${message}`);
    const [live, generated] = [
      splitManifest(documents[pod], own),
      splitManifest(documents[`kubeadm-${pod}`], () => {}),
    ];
    for (const path of differences(live.rest, generated.rest))
      own(`the edit of ${path} is not carried over; add it to cluster.patches`);
    return { node, live, generated };
  });
  const merge = <Value>(
    select: (parts: ManifestParts) => Record<string, Value>,
    base: Record<string, Value>,
    label: string,
  ): Record<string, Value> => {
    const describe = (key: string): string => `${pod}: ${label}${key}`;
    const edited = manifests.map(({ node, ...manifest }): [string, Record<string, Value>] => {
      const [live, generated] = [manifest.live, manifest.generated].map(select);
      const settings = { ...base };
      for (const key of Object.keys({ ...live, ...generated })) {
        if (differences(live[key], generated[key]).length === 0) continue;
        if (!(key in live || key in base)) warn(`${describe(key)} is not in the manifest, but kubeadm will add it`);
        settings[key] = live[key];
      }
      return [node, settings];
    });
    return agreed(edited, base, describe, warn);
  };
  const recordedVolumes = Object.fromEntries((recorded?.extraVolumes ?? []).map((each) => [each.name, each]));
  return {
    extraArgs: merge(({ flags }) => flags, valuesByName(recorded?.extraArgs), "--"),
    extraEnvs: merge(({ envs }) => envs, valuesByName(recorded?.extraEnvs), "the variable "),
    extraVolumes: Object.values(merge(({ volumes }) => volumes, recordedVolumes, "the volume ")),
  };
}

function splitManifest(manifest: Pod | undefined, warn: Warn): ManifestParts {
  const { containers: [container = {}, ...sidecars] = [], volumes = [], ...spec } = manifest?.spec ?? {};
  const { command = [], args = [], env = [], volumeMounts = [], ...fields } = container;
  for (const { name, valueFrom } of env)
    if (valueFrom) warn(`the variable ${name} uses valueFrom, and is not carried over; add it to cluster.patches`);
  const mounted: Record<string, ExtraVolume> = {};
  for (const { name, mountPath, readOnly, ...more } of volumeMounts) {
    const { path: hostPath, type } = volumes.find((volume) => volume.name === name)?.hostPath ?? {};
    if (hostPath === undefined || name in mounted || Object.keys(more).length > 0)
      warn(`the mount ${mountPath} is not a plain hostPath volume, and is not carried over; add it to cluster.patches`);
    else mounted[name] = withoutEmpty({ name, hostPath, mountPath, readOnly, pathType: type || undefined });
  }
  return {
    flags: parseFlags([...command.slice(1), ...args], warn),
    envs: valuesByName(env),
    volumes: mounted,
    rest: { metadata: manifest?.metadata, spec: { ...spec, "containers[0]": fields, containers: sidecars } },
  };
}

/** Flags whose repeated values are equivalent to one comma-separated value. */
const listFlags = /^((en|dis)able-admission-plugins|feature-gates|runtime-config|api-audiences|controllers)$/;

/** Parses `--name=value`, `--name value` and `--name`. */
export function parseFlags(words: string[], warn: Warn): Record<string, string> {
  const flags: Record<string, string> = {};
  words.forEach((word, i) => {
    const next = `${words[i + 1] ?? "-"}`;
    const [, name, value = next.startsWith("-") ? "true" : next] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined || joinFlags.test(name)) return;
    const repeated = name in flags && flags[name] !== value;
    if (repeated && !listFlags.test(name))
      warn(`--${name} has several values, and only the last is carried over; add the others with cluster.patches`);
    flags[name] = repeated && listFlags.test(name) ? `${flags[name]},${value}` : value;
  });
  return flags;
}
