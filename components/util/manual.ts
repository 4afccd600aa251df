// The location of the manual, for messages. A clone has it in docs/, and a project has it in the installed package.
import { existsSync } from "node:fs";
import { basename, join, sep } from "node:path";

const sources = join(__dirname, "../..");
const root = basename(sources) === "dist" ? join(sources, "..") : sources;
const inPackage = "node_modules/kubeadm-ha/docs";

/** The folder for scripts. It does not depend on the working directory, because the state stores the scripts. */
export const scriptDocs: string = root.split(sep).includes("node_modules") ? inPackage : "docs";

const runsInRoot = `${process.cwd()}${sep}`.startsWith(`${root}${sep}`);

/** The folder for a file that is saved in the current project, which may not have installed the package yet. */
export const projectDocs: string = runsInRoot ? scriptDocs : inPackage;

/** The folder for messages. It is absolute if the working directory is neither in the clone nor a project's root. */
export const docs: string = runsInRoot || existsSync(inPackage) ? projectDocs : join(root, "docs");
