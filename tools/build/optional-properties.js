const fs = require("node:fs");
const ts = require("typescript");

/**
 * Adds `| undefined` to the optional properties in declaration files, because tsc has no flag for this. Users who
 * compile with `exactOptionalPropertyTypes` could otherwise not pass `undefined` for an unset option.
 */
exports.allowUndefined = (files) => {
  for (const file of files) {
    let text = fs.readFileSync(file, "utf8");
    const insertions = [];
    const visit = (node) => {
      if (ts.isPropertySignature(node) && node.questionToken && node.type) {
        const wrap = ts.isFunctionTypeNode(node.type) || ts.isConditionalTypeNode(node.type);
        if (wrap) insertions.push([node.type.pos, " ("]);
        insertions.push([node.type.end, `${wrap ? ")" : ""} | undefined`]);
      }
      ts.forEachChild(node, visit);
    };
    visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
    for (const [at, part] of insertions.sort(([a], [b]) => b - a)) text = text.slice(0, at) + part + text.slice(at);
    fs.writeFileSync(file, text);
  }
};
