import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createClientFromFile } from "../../../../../cli/lib/kubeconfig/client";

const file = join(mkdtempSync(join(tmpdir(), "kubeconfig-")), "config");
const utf16 = (text) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le");
const config = `current-context: a
contexts: [{ name: a, context: { cluster: a } }]
clusters: [{ name: a, cluster: { server: "https://192.0.2.10" } }]
`;

test.each([utf16(config), utf16(config).swap16(), `\uFEFF${config}`])("reads encoding %#", (content) => {
  writeFileSync(file, content);
  expect(createClientFromFile(file).server).toBe("https://192.0.2.10");
});

test.each([
  [/contains only \[secret\].*--show-secrets/, "[secret]\n"],
  [/contains only \[secret\]/, utf16("[secret]\n")],
  [/is empty/, ""],
  [/is not a map/, "clusters: none"],
  [/save it as UTF-8/, Buffer.from(config, "utf16le")],
  [/line 1, .*not valid YAML \([^2]*$/, "token: [hunter2"],
])("reports %s with the name of the file", (message, content) => {
  writeFileSync(file, content);
  expect(() => createClientFromFile(file)).toThrow(message);
  expect(() => createClientFromFile(file)).toThrow(file);
});
