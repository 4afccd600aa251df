/** A table; what would end a cell is escaped. */
export function table(head: string[], rows: string[][]): string {
  const line = (cells: string[]) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), `|${"---|".repeat(head.length)}`, ...rows.map(line)].join("\n");
}

/** A link to a heading of the same page, as GitHub has it. */
export function linkTo(heading: string, text = heading): string {
  const anchor = heading
    .toLowerCase()
    .replaceAll(/[^\w\s-]/g, "")
    .replaceAll(" ", "-");
  return `[${text}](#${anchor})`;
}

/** A page of what was made of the sources. */
export function page(title: string, about: string, sections: string[]): string {
  const note = "<!-- Made of the sources by `npm run reference`: change their comments, not this. -->";
  return `${[note, `# ${title}`, about, ...sections].join("\n\n")}\n`;
}

/** Texts of comments for a page: words in angle brackets are no tags. */
export function textOfComment(text = ""): string {
  return text.replaceAll(/(`[^`]*`)|<(?=\w)/g, (_, code) => code ?? "\\<");
}

/** A comment and a default as one text. */
export function textWithDefault(doc: string, value?: string): string {
  return [doc, ...(value === undefined ? [] : [`Default: ${value}.`])].join(" ").trim();
}
