/** One difference between a machine and what the stack last applied to it. */
export interface Drift {
  kind: keyof typeof descriptions;
  /** A path, or the name of a kernel setting, package, service or backend. */
  name: string;
}

const descriptions = {
  file: (name: string) => `${name} differs from what the stack last applied`,
  sysctl: (name: string) => `the kernel setting ${name} differs from what the stack last applied`,
  hold: (name: string) => `the package ${name} is no longer held at its version`,
  service: (name: string) => `${name} is stopped or disabled`,
  backend: (name: string) => `the running HAProxy does not use the backend ${name}`,
};

/** Parses the lines "drift KIND NAME" in a script's output. */
export function driftIn(output: string): Drift[] {
  return [...output.matchAll(/^drift (file|sysctl|hold|service|backend) (\S+)/gm)].map(([, kind, name]) => ({
    kind: kind as Drift["kind"],
    name,
  }));
}

export function describeDrift({ kind, name }: Drift): string {
  return descriptions[kind](name);
}

/** The advice for an additional file that defines a control-plane pod. Moving the file restarts that pod. */
export const duplicateFix = "move that file out of /etc/kubernetes/manifests, on one node at a time";

/** Describes the lines "override KEY FILE" in a script's output. */
export function overridesIn(output: string): string[] {
  return [...output.matchAll(/^override (\S+) (.+)/gm)].map(
    ([, key, file]) => `${file} overrides the kernel setting ${key}`,
  );
}

export const overrideFix = "remove the setting from that file, and run 'sysctl --system' on the machine";
