import { expect, test } from "vitest";
import { filesLike, textOf } from "../../support/docs";

const sections = textOf("docs/reference/errors.md").split(/^## /m);
const sources = filesLike("cli", "components").map(textOf).join("\n");

test.each(["restore", "backup", "the etcd lock"])("the reference quotes existing messages of %s", (name) => {
  const rows = sections.find((section) => section.startsWith(`Errors from ${name}\n`)).match(/^\| `[^|]*/gm);
  const quotes = rows.flatMap((row) => [...row.matchAll(/`(.*?)`/g)].map(([, quote]) => quote));
  expect(quotes.filter((quote) => !sources.includes(quote))).toEqual([]);
});
