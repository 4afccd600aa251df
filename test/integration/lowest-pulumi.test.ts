import { expect, onTestFinished, test } from "vitest";
import { lowestVersion } from "../../cli/lib/pulumi-version";
import { dependencies } from "../../package.json";
import { Library } from "../support/pulumi/library";

test("this suite runs the lowest CLI that the commands accept, and the lowest SDK that package.json allows", async () => {
  const library = await Library.begin();
  onTestFinished(() => library.end());
  const sdk = await library.project.run([process.execPath, "-p", 'require("@pulumi/pulumi/package.json").version']);
  expect(await library.project.does("version")).toBe(`v${lowestVersion}\n`);
  expect(`^${sdk.trim()}`).toBe(dependencies["@pulumi/pulumi"]);
});
