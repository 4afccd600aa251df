import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { textOf } from "../support/docs";
import { root } from "../support/place";
import { Project } from "./workflows/project";

/** The documented command, which both installs and updates the package. */
const command = /^ *(cp \/path\/to\/\S+\.tgz .*)/m.exec(textOf("docs/releases.md"))?.[1] ?? "false";

test("the installation of the library uses the same command as an update", () => {
  expect(textOf("docs/integrations.md")).toContain(command);
});

test.each(["init", "library"] as const)("a teammate's clone of the %s project gets each update", async (layout) => {
  const project = new Project(layout);
  const scratch = mkdtempSync(join(tmpdir(), "update-"));
  onTestFinished(() => {
    project.end();
    rmSync(scratch, { recursive: true, force: true });
  });
  await project.create();
  const shell = (line: string) => project.run("env", "npm_config_ignore_scripts=true", "bash", "-ec", line);
  const marker = "node_modules/kubeadm-ha/README.md";
  // A later commit of the main branch has the same version number.
  for (const [version, text] of [
    ["9.0.0", "a release"],
    ["9.0.0", "a later commit"],
  ]) {
    await shell(`mkdir ${scratch}/clone; cd ${scratch}/clone
      tar -xzf "$(npm pack --silent ${root} | tail -n 1)"; cd package
      npm pkg set version=${version}; echo ${text} >README.md; cd ..; tar -czf new.tgz package`);
    await shell(command.replace(/\/path\/to\/\S+/, `${scratch}/clone/new.tgz`));
    rmSync(`${scratch}/clone`, { recursive: true });
    expect(await shell(`cat ${marker}`)).toBe(`${text}\n`);
    await project.commit();
  }
  // The author's npm cache has the tarball, so the teammate gets an empty cache.
  const teammate = `git clone -q . ${scratch}/teammate; cd ${scratch}/teammate
    npm ci --cache ${scratch}/cache >&2; cat ${marker}; node_modules/.bin/kubeadm-ha version`;
  expect(await shell(teammate)).toBe("a later commit\n9.0.0\n");
});
