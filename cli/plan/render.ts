import type { Block } from "./page";
import { wrapTable, wrapText } from "./wrap";

/** Formats the output of `kubeadm-ha plan` as GitHub Flavored Markdown. */
export function markdown(page: Block[]): string {
  return `${page.map(renderMarkdown).join("\n\n")}\n`;
}

function renderMarkdown(block: Block): string {
  if ("heading" in block) return `### ${block.heading}`;
  if ("bold" in block) return `**${block.bold}**`;
  if ("text" in block) return block.text.replaceAll("\n", "  \n");
  const lines = block.rows.map((row) => `| ${row.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`);
  return [lines[0], `|${"---|".repeat(block.rows[0].length)}`, ...lines.slice(1)].join("\n");
}

/** Formats the output of `kubeadm-ha plan` as plain text, for a terminal with `width` columns. */
export function table(page: Block[], width = Number.POSITIVE_INFINITY): string {
  return `${page.map((block) => renderPlain(block, width).join("\n")).join("\n\n")}\n`;
}

const plain = (text: string): string => text.replaceAll("`", "");

function renderPlain(block: Block, width: number): string[] {
  if ("heading" in block) return wrapText(plain(block.heading).toUpperCase(), width);
  if ("bold" in block) return wrapText(plain(block.bold), width - 2).map((line) => `! ${line}`);
  if ("text" in block) return wrapText(plain(block.text), width);
  const rows = block.rows.map((row) => row.map(plain));
  // The column after the row's number has the longest texts.
  return wrapTable(rows, width, 1);
}
