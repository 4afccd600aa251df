import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { withAddonPaths } from "../../stacks/program/addon-files";
import { checkConfig } from "../../stacks/program/config";
import { checkMachines, reportText } from "../check/report";
import { targetOfConfig } from "../check/target";
import { columns } from "../printable";
import { pulumi } from "../pulumi";
import { exists, newStackPath, renderStackConfig } from "../stack-config";
import { connect } from "./connect";
import { destinationsOf } from "./destinations";
import { type Flags, settingsOf } from "./flags";
import { missingProjectFiles } from "./project";
import { chooseConfig } from "./settings";

/** Runs `kubeadm-ha init`, and returns its exit status. */
export async function createStack(flags: Flags): Promise<number> {
  const { stack } = flags;
  const destinations = destinationsOf(flags);
  const settings = settingsOf(flags);
  const path = newStackPath(stack);
  const project = missingProjectFiles();
  await requireBackend();

  const { inspected, key, proxy } = await connect(destinations, flags);
  const { length } = destinations.controlPlanes;
  const config = chooseConfig(
    { controlPlanes: inspected.slice(0, length), workers: inspected.slice(length), bastion: proxy },
    settings,
  );
  const proxyKey = proxy?.privateKey === key.privateKey ? undefined : proxy;
  const secrets = {
    sshPrivateKey: key.privateKey,
    sshPrivateKeyPassphrase: key.privateKeyPassphrase,
    sshProxyPrivateKey: proxyKey?.privateKey,
    sshProxyPrivateKeyPassphrase: proxyKey?.privateKeyPassphrase,
  };
  // The conversion drops undefined values, as the YAML file does.
  const target = targetOfConfig(
    checkConfig(withAddonPaths(JSON.parse(JSON.stringify({ ...config, ...secrets })), "stacks")),
  );
  const rows = target.machines.map(({ name, role, address }, i) => [name, role, address, inspected[i].system]);
  process.stdout.write(`${columns([["NAME", "ROLE", "ADDRESS", "SYSTEM"], ...rows]).join("\n")}\n\n`);
  const report = await checkMachines(target);
  process.stdout.write(reportText(report));

  const schema = exists("stacks/schema.json") ? undefined : "../node_modules/kubeadm-ha/stacks/schema.json";
  const files = { ...project, [path]: () => renderStackConfig(config, `The cluster ${stack}.`, schema) };
  await save(stack, files, secrets);
  const next = [
    ...(exists("node_modules") ? [] : ["npm install"]),
    ...(report.ok ? [] : ["kubeadm-ha check"]),
    "pulumi up",
  ];
  const first = report.ok ? "Review the stack configuration" : "Fix the errors above";
  process.stdout.write(`Wrote ${Object.keys(files).join(", ")}.\n${first}, then run:\n  ${next.join("\n  ")}\n`);
  return report.ok ? 0 : 1;
}

/** Pulumi cannot offer a login itself, because its streams are redirected. */
async function requireBackend(): Promise<void> {
  try {
    await pulumi(["whoami", "--non-interactive"]);
  } catch (error) {
    const { message } = error as Error;
    if (!/PULUMI_ACCESS_TOKEN/.test(message)) throw new Error(`cannot access a Pulumi backend: ${message}`);
    throw new Error(
      "Pulumi is not logged in to a backend; run 'pulumi login', or 'pulumi login --local' to keep the state on this computer",
    );
  }
}

/** Writes the files, and creates the stack with its secrets. A failure undoes both, so the command can be repeated. */
async function save(
  stack: string,
  files: Record<string, () => string | Buffer>,
  secrets: Record<string, string | undefined>,
): Promise<void> {
  const written: string[] = [];
  let created = false;
  try {
    if (mkdirSync("stacks", { recursive: true }) !== undefined) written.push("stacks");
    for (const [file, content] of Object.entries(files)) {
      writeFileSync(file, content(), { flag: "wx" });
      written.push(file);
    }
    await pulumi(["stack", "init", "--stack", stack]);
    created = true;
    for (const [name, value] of Object.entries(secrets))
      if (value !== undefined) await pulumi(["config", "set", "--stack", stack, "--secret", name], value);
  } catch (error) {
    // If the removal fails too, the first error is the one to report.
    if (created) await pulumi(["stack", "rm", "--yes", "--stack", stack]).catch(() => {});
    for (const file of written) rmSync(file, { force: true, recursive: true });
    throw new Error(`cannot create the stack ${stack}; nothing was written: ${(error as Error).message}`);
  }
}
