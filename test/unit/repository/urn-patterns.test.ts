import { expect, test } from "vitest";
import { filesLike, textOf } from "../../support/docs";

test("no message or procedure tells users to select a step with a URN pattern", () => {
  const files = filesLike("components/*", "cli/*", "docs/*.md", "README.md");
  expect(files.filter((file) => textOf(file).includes("'**-"))).toEqual([]);
});
