import { expect, test } from "vitest";
import { parse } from "yaml";
import { textOf } from "../../support/docs";
import { Sandbox } from "../../support/shell/sandbox";

const { steps } = parse(textOf(".github/workflows/release.yml")).jobs.publish;
const { run } = steps.find(({ name }) => name?.startsWith("Check that the tag"));

test.each([
  ["v1.2.3", "## 1.2.3 (2027-01-31)", 0],
  ["v1.2.3", "## Unreleased", 1],
  ["v1.2.3", "## 1.2.30 (2027-01-31)", 1],
  ["v1.2.4", "## 1.2.3 (2027-01-31)", 1],
])("for the package 1.2.3, the tag %s and the heading '%s' exit with %i", (tag, heading, status) => {
  const sandbox = new Sandbox({});
  sandbox.write("package.json", JSON.stringify({ version: "1.2.3" }));
  sandbox.write("CHANGELOG.md", `# Changelog\n\n${heading}\n\n## 1.2.2 (2027-01-01)\n`);
  const env = { GITHUB_REF_NAME: tag };
  expect(sandbox.run(["-ec", `cd ${sandbox.there}\n${run}`], { env, timeout: 30_000 }).status).toBe(status);
});

test("every release in the changelog has a date", () => {
  const headings = textOf("CHANGELOG.md").match(/^## .*/gm) ?? [];
  expect(headings.filter((heading) => !/^## (Unreleased|\S+ \(\d{4}-\d\d-\d\d\))$/.test(heading))).toEqual([]);
});
