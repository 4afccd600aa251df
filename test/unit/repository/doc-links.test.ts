import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { anchorsOf, filesLike, textOf } from "../../support/docs";
import { root } from "../../support/place";

const sources = ["components", "cli", "stacks/program"].flatMap((folder) => filesLike(`${folder}/*`));

test("every page that a message names exists, with its section", () => {
  const references = sources.flatMap((file) => [
    ...textOf(file).matchAll(/(?<!\/)[dD]ocs\}?\/([\w/-]+\.md)(?:#([\w-]+))?/g),
  ]);
  expect(references.length).toBeGreaterThan(50);
  const broken = references.filter(
    ([, page, anchor]) =>
      !existsSync(join(root, "docs", page)) || (anchor !== undefined && !anchorsOf(`docs/${page}`).includes(anchor)),
  );
  expect(broken.map(([text]) => text)).toEqual([]);
});

test.each(["operations.md", "rotation.md"])("%s still exists, because messages of earlier releases name it", (page) => {
  expect(existsSync(join(root, "docs", page))).toBe(true);
});

test("TypeScript messages get the manual's folder from util/manual.ts, because only a clone has docs/", () => {
  const lines = sources.filter((file) => file.endsWith(".ts")).flatMap((file) => textOf(file).split("\n"));
  expect(lines.filter((line) => /(?<![\w/])docs\/[\w/-]+\.md/.test(line) && !/^\s*(\/\/|\/?\*)/.test(line))).toEqual(
    [],
  );
});

test("every relative link in the docs points to an existing file and section", () => {
  const links = filesLike("*.md").flatMap((page) =>
    [...textOf(page).matchAll(/\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].map(([link, path, anchor]) => ({
      where: `${page}: ${link}`,
      file: path === "" ? page : join(dirname(page), path),
      anchor,
    })),
  );
  expect(links.length).toBeGreaterThan(100);
  const broken = links.filter(
    ({ file, anchor }) => !existsSync(join(root, file)) || (anchor !== undefined && !anchorsOf(file).includes(anchor)),
  );
  expect(broken.map(({ where }) => where)).toEqual([]);
});
