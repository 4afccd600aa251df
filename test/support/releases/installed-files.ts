// Rebuilds the files of a machine, as cli/lib/facts/files.sh names them, from the input files of its steps.
import { unpacked } from "../shell/unpacked";
import type { StackFixture } from "./releases";

type Files = Record<string, string>;

/** Returns the input files of a step in a stored state. `name` is the resource name without the cluster's name. */
export function stepInputs({ state }: StackFixture, name: string): Files {
  const step = state.deployment.resources.find(({ urn }) => new RegExp(`::[a-z]+-${name}$`).test(urn));
  if (step === undefined) return {};
  const { stdin } = step.inputs;
  const text = unpacked(typeof stdin === "string" ? stdin : JSON.parse(stdin.plaintext));
  // A step that can run on any node contains a second step, whose input files are the ones that the node gets.
  const files = text.matchAll(/^cat >"\$dir"\/input\/(?!command\.step)(\S+) <<'(end_\d+)'\n([\s\S]*?)\n\2$/gm);
  return Object.fromEntries([...files].map(([, path, , content]) => [path, `${content}\n`]));
}

const destinations: [input: RegExp, installed: string][] = [
  [/^snapshots\/(.*\.timer)$/, "$1"],
  [/^snapshots\//, "backup/"],
  [/^software\/proxy\.conf$/, "containerd.service.d/kubeadm-ha-proxy.conf"],
  [/^software\/containerd-3\.toml$/, "config.toml"],
  [/^software\//, ""],
];

/** Renames input files as the scripts install them, and adds the files that the scripts derive from them. */
export function installedFiles(inputs: Files): Files {
  const rename = (path: string): string => destinations.reduce((name, [from, to]) => name.replace(from, to), path);
  const files = Object.fromEntries(Object.entries(inputs).map(([path, text]) => [rename(path), text]));
  const repository = /^KUBERNETES_REPOSITORY=(.*)/m.exec(files["sources.env"] ?? "")?.[1];
  const mirrors = Object.keys(files).flatMap((path) => /^certs\.d\/(.*)/.exec(path)?.[1] ?? []);
  return {
    ...files,
    mirrors: mirrors.join("\n"),
    ...(repository && { "kubeadm-ha-kubernetes.sources": `Types: deb\nURIs: ${repository}/v1.37/deb/\n` }),
    ...("keepalived.conf" in files && {
      "haproxy.service.d/kubeadm-ha.conf": "",
      "keepalived.service.d/kubeadm-ha.conf": "",
    }),
  };
}
