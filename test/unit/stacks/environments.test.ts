import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { readConfig } from "../../../stacks/program/config";
import { staticConfig } from "../../support/fixtures";

test("ignores an unknown key that comes from an ESC environment, but not one in the stack's own file", () => {
  const directory = mkdtempSync(join(tmpdir(), "stacks-"));
  const write = (text) => writeFileSync(join(directory, `Pulumi.${pulumi.getStack()}.yaml`), text);
  const entries = Object.entries({ ...staticConfig, team: "platform" }).map(([key, value]) => [
    `${pulumi.getProject()}:${key}`,
    typeof value === "string" ? value : JSON.stringify(value),
  ]);
  pulumi.runtime.setAllConfig(Object.fromEntries(entries));
  write("environment: [shared]");
  expect(readConfig(directory).cluster).toEqual(staticConfig.cluster);
  write(`environment: [shared]\nconfig: { "${pulumi.getProject()}:team": platform }`);
  expect(() => readConfig(directory)).toThrow("team: unknown key");
});
