import { type ExtraVolume, HostPathType } from "../../kubeadm/options";
import type { ResolvedComponent } from "../../kubeadm/resolved-options";
import { apiServerVolumes } from "../../kubeadm/security";
import { isDnsLabel } from "../../util/addresses";
import { checks, type Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/**
 * The certificate volumes that kubeadm mounts into control-plane pods, as `[name, path]`. kubeadm mounts the last five
 * only if the path exists on the node.
 */
const certificates = [
  ["k8s-certs", "/etc/kubernetes/pki"],
  ["ca-certs", "/etc/ssl/certs"],
  ["etc-pki-ca-trust", "/etc/pki/ca-trust"],
  ["etc-pki-tls-certs", "/etc/pki/tls/certs"],
  ["etc-ca-certificates", "/etc/ca-certificates"],
  ["usr-share-ca-certificates", "/usr/share/ca-certificates"],
  ["usr-local-share-ca-certificates", "/usr/local/share/ca-certificates"],
];

/**
 * Validates the volumes and environment variables of the control-plane pods. The kubelet does not start a static pod
 * whose manifest is invalid.
 */
export function podProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  const { apiServer, controllerManager, scheduler, security } = options;
  const kubeconfig = (file: string) => ["kubeconfig", `/etc/kubernetes/${file}.conf`];
  const securityVolumes = apiServerVolumes(security).map(({ name, mountPath }) => [name, mountPath]);
  const of = (name: string, component: ResolvedComponent | undefined, mounted: string[][]) => [
    ...volumeProblems(component?.extraVolumes ?? [], mounted, `${paths.options}${name}.extraVolumes`),
    ...variableProblems(component?.extraEnvs ?? {}, `${paths.options}${name}.extraEnvs`),
  ];
  return [
    ...of("apiServer", apiServer, [...certificates, ...securityVolumes]),
    ...of("controllerManager", controllerManager, [...certificates, kubeconfig("controller-manager")]),
    ...of("scheduler", scheduler, [kubeconfig("scheduler")]),
  ];
}

function volumeProblems(volumes: ExtraVolume[], mounted: string[][], path: string): Problem[] {
  const types: string[] = Object.values(HostPathType);
  return volumes.flatMap(({ name, hostPath, mountPath, pathType }, i) => {
    const { problems, check } = checks(`${path}[${i}].`);
    check(
      isDnsLabel(name),
      "name",
      `"${name}" is not a DNS label; allowed: up to 63 lowercase letters, digits and hyphens (not first or last)`,
    );
    const before = volumes.slice(0, i);
    const sameName = before.findIndex((other) => other.name === name);
    check(sameName < 0, "name", `"${name}" is already used by extraVolumes[${sameName}]; choose a unique name`);
    check(
      mounted.every(([other]) => other !== name),
      "name",
      `"${name}" is the name of a built-in volume of this pod; choose a different name`,
    );
    for (const [key, text] of Object.entries({ hostPath, mountPath }))
      check(
        isAbsolute(text),
        key,
        `"${text}" must be an absolute path without "..", colons or spaces; example: /etc/my-webhook`,
      );
    const samePath = before.findIndex((other) => normalize(other.mountPath) === normalize(mountPath));
    check(
      samePath < 0,
      "mountPath",
      `"${mountPath}" is already used by extraVolumes[${samePath}]; choose a unique path`,
    );
    const [, taken] = mounted.find(([, other]) => within(mountPath, other) || within(other, mountPath)) ?? [];
    check(
      taken === undefined,
      "mountPath",
      `"${mountPath}" overlaps the built-in mount ${taken}; choose a path that is neither above nor below it`,
    );
    check(
      pathType === undefined || types.includes(pathType),
      "pathType",
      `"${pathType}" is not a hostPath type; allowed: ${types.join(", ")}`,
    );
    return problems;
  });
}

/** Validates environment variables for a pod or a systemd unit. In a unit, each variable must fit on one line. */
export function variableProblems(variables: Record<string, string>, path: string): Problem[] {
  return Object.entries(variables).flatMap(([name, value]) => {
    const problem = (message: string) => ({ path: `${path}.${name}`, message });
    if (!/^[A-Za-z_][\w.-]*$/.test(name))
      return [
        problem(
          `"${name}" is not a valid variable name; use letters, digits, _, . and -, and start with a letter or _`,
        ),
      ];
    return /\p{Cc}/u.test(value)
      ? [problem("contains a line break or another control character; expected: one line of text")]
      : [];
  });
}

function isAbsolute(path: string): boolean {
  return /^\/[^\s:]*$/.test(path) && !path.split("/").includes("..");
}

/** Whether `path` is `other` or is inside it. */
function within(path: string, other: string): boolean {
  return `${normalize(path)}/`.startsWith(`${normalize(other)}/`);
}

/** Removes repeated slashes, `.` segments and a trailing slash. */
function normalize(path: string): string {
  return path.replaceAll(/\/(\.?\/)*/g, "/").replace(/\/\.?$/, "");
}
