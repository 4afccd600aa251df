// Generates cloud-configs as people type them. Many words mean different things to different YAML parsers.

import fc from "fast-check";

const tricky =
  `y n yes No on OFF ~ null 0:0 1:30 08 0644 0o17 0x1F 1_000 1.0 1e3 1234e56 .inf -.5 2027-01-05 = << - -a --
  ::1 a:b a#b a?b ? % @ * & ! | > ' " \\ , a,b {a} [a] $HOME http://example.com/a?b=c&d Grüße € 🙂 =_kubeadm-ha =3D
  --=_kubeadm-ha MIME-Version: END_OF_FILE`.split(/\s+/);

const words = fc.oneof(
  { arbitrary: fc.constantFrom(...tricky), weight: 6 },
  { arbitrary: fc.constantFrom("echo", "a b", "a\tb", "a: b", "end ", "\u00a0"), weight: 3 },
  { arbitrary: fc.string({ unit: "grapheme", minLength: 1, maxLength: 3 }), weight: 1 },
);
const scalars = fc.oneof(
  words,
  words.map((word) => JSON.stringify(word)),
  words.map((word) => `'${word.replaceAll("'", "''")}'`),
);
const some = <T>(each: fc.Arbitrary<T>) => fc.array(each, { minLength: 1, maxLength: 3 });

const commands = some(
  fc.oneof(
    scalars.map((word) => `  - echo ${word}`),
    some(scalars).map((list) => `  - [${list.join(", ")}]`),
    some(words).map((lines) => `  - |\n    ${lines.join("\n    ")}`),
    words.map((word) => `  # ${word}`),
  ),
).map((lines) => `\n${lines.join("\n")}`);

const files = fc
  .tuple(scalars, fc.constantFrom("|", "|+", ">-"), some(words))
  .map(
    ([mode, style, lines]) => `\n- path: /a\n  permissions: ${mode}\n  content: ${style}\n    ${lines.join("\n    ")}`,
  );

const values = fc.record(
  { runcmd: commands, bootcmd: commands, write_files: files, final_message: scalars.map((word) => ` ${word}`) },
  { requiredKeys: ["runcmd"] },
);

export const cloudConfigs = fc
  .tuple(
    fc.constantFrom("", "#cloud-config\n", "\ufeff#cloud-config\n", "\n---\n"),
    values,
    fc.constantFrom("", "\n", "\n\n", "\n...\n", "\n---\n"),
    fc.constantFrom("\n", "\n", "\r\n"),
  )
  .map(([start, keys, end, lineBreak]) => {
    const body = Object.entries(keys).map(([key, value]) => `${key}:${value}`);
    return `${start}${body.join("\n")}${end}`.replaceAll("\n", lineBreak);
  });
