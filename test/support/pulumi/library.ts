import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { labEnvironment, modules, root } from "../place";
import { Consumer } from "./consumer";
import { quick } from "./quick";

/** Describes one variant of the Pulumi program in test/fixtures/library, to simulate a user's edits. */
export interface Edit {
  /** The component's class. The default is KubeadmCluster. */
  type?: string;
  /** The component's name. The default is "prod". `<stack>` stands for the stack's name. */
  name?: string;
  /**
   * The component's arguments. `{ secret: x }` becomes a secret, and `{ created: x }` becomes an output. If `args` is
   * omitted, the program creates no component.
   */
  args?: object;
  /** The name of a parent component. */
  parent?: string;
  /** The name of an explicit command provider. */
  provider?: string;
  /** The component's former name, which is passed as a Pulumi alias. */
  alias?: string;
  /** The resource option `protect`. It is set on the parent, if there is one. */
  protect?: boolean;
  /** Further components of the program. */
  others?: Required<Pick<Edit, "type" | "name" | "args">>[];
  /** Whether the temporary list of machines is deleted when the program has registered all resources. */
  cleanTemporary?: boolean;
}

/** Converts a machine from a stack configuration to the library's machine type. */
export function libraryMachine({ hostKey, port, ...machine }, privateKey: string) {
  return { ...machine, instanceId: `i-${machine.address}`, ssh: { hostKey, port, privateKey: { secret: privateKey } } };
}

/** The same machine with its address and instance ID as secrets. */
export function withSecrets(machine) {
  return { ...machine, address: { secret: machine.address }, instanceId: { secret: machine.instanceId } };
}

/** A project that uses the compiled library, with its own backend and the stack "test". */
export class Library {
  private constructor(readonly project: Consumer) {}

  /** `program` is a different program in test/fixtures, which reads its own kind of edit.json. */
  static async begin(program?: string, env: NodeJS.ProcessEnv = {}): Promise<Library> {
    const project = new Consumer("library", { ...(await labEnvironment("library")), ...quick, ...env });
    project.copy(join(root, "test/fixtures/library"), ".");
    if (program) project.copy(join(root, "test/fixtures", program), "program.js");
    project.copy(join(root, "dist"), "dist");
    symlinkSync(modules, join(project.directory, "node_modules"));
    const runtime = { name: "nodejs", options: { typescript: false } };
    project.write("Pulumi.yaml", stringify({ name: "library", runtime, main: "program.js" }));
    project.write("package.json", "{}");
    await project.stack("test");
    return new Library(project);
  }

  write(edit: Edit): void {
    this.project.write("edit.json", JSON.stringify(edit));
  }

  /** An update without a preview, which must succeed. */
  up(edit: Edit, ...flags: string[]): Promise<string> {
    this.write(edit);
    return this.project.does("up", "--yes", "--skip-preview", ...flags);
  }

  /** An update through the Automation API, which must succeed. */
  upInline(edit: Edit): Promise<string> {
    this.write(edit);
    return this.project.run([process.execPath, "inline-update.js"]);
  }

  /** A preview, which must succeed. */
  preview(edit: Edit, ...flags: string[]): Promise<string> {
    this.write(edit);
    return this.project.does("preview", ...flags);
  }

  destroy(...flags: string[]): Promise<string> {
    return this.project.does("destroy", "--yes", "--skip-preview", ...flags);
  }

  end(): void {
    this.project.end();
  }
}
