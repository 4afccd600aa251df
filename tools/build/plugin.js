// Turns dist/plugin/ into the component package for other languages: writes its package.json and its schema.

const fs = require("node:fs");
const { join } = require("node:path");
const { packageSchema } = require("../../dist/plugin/schema.js");
const { name, version, description, license } = require("../../package.json");
const { dependencies } = require("../../plugin/package.json");
const { root } = require("./sources");

function write(file, value) {
  const path = join(root, "dist/plugin", file);
  fs.writeFileSync(`${path}.${process.pid}`, `${JSON.stringify(value, null, 2)}\n`);
  fs.renameSync(`${path}.${process.pid}`, path);
}

write("package.json", { name, version, main: "index.js", dependencies });
write("schema.json", packageSchema(root, { name, version, description, license }, require("../../dist/components")));
