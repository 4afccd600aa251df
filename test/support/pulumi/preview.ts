import "../require-typescript";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { parse } from "yaml";
import { labEnvironment, root } from "../place";
import { Consumer } from "./consumer";

/** The stack configuration of an example, without the project prefix in its keys. */
export function exampleConfig(example: string): Record<string, unknown> {
  const { config } = parse(readFileSync(join(root, "examples", example, "Pulumi.example.yaml"), "utf8"));
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key.replace(`${example}:`, ""), value]));
}

/** Runs an example so that its resources can be recorded. The example imports the compiled package. */
export function runExample(example: string): unknown {
  return createRequire(__filename)(join(root, "examples", example, "index.ts"));
}

/** A resource in a preview. */
export interface Planned {
  /** The planned operation. */
  op: string;
  /** The resource type. For a kubeadm-ha component, only the class name. */
  type: string;
  name: string;
}

/**
 * Previews an example in place, with its stack configuration plus `more`. Uses a temporary backend and connects to no
 * machine.
 */
export async function previewed(example: string, more: Record<string, unknown>): Promise<Planned[]> {
  const folder = join(root, "examples", example);
  const project = new Consumer(example, await labEnvironment("examples"));
  try {
    // `stack init` writes its salt next to Pulumi.yaml, so use a copy to keep the repository clean.
    project.copy(join(folder, "Pulumi.yaml"), "Pulumi.yaml");
    await project.stack("test", { ...exampleConfig(example), ...more });
    const file = join(project.directory, "Pulumi.test.yaml");
    const { steps } = JSON.parse(
      await project.does("preview", `--cwd=${folder}`, "--stack=test", `--config-file=${file}`, "--json"),
    );
    return steps.map(planned);
  } finally {
    project.end();
  }
}

function planned({ op, urn }: { op: string; urn: string }): Planned {
  const [, , types, name] = urn.replace("urn:pulumi:", "").split("::");
  return { op, type: types.split("$").pop()?.replace("kubeadm-ha:index:", "") ?? "", name };
}
