import { columns } from "../lib/output";
import type { Block } from "./page";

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

/** Formats the output of `kubeadm-ha plan` as plain text for a terminal. */
export function table(page: Block[]): string {
  return `${page.map(renderPlain).join("\n\n")}\n`;
}

function renderPlain(block: Block): string {
  if ("heading" in block) return block.heading.replaceAll("`", "").toUpperCase();
  if ("bold" in block) return `! ${block.bold.replaceAll("`", "")}`;
  if ("text" in block) return block.text.replaceAll("`", "");
  return columns(block.rows.map((row) => row.map((cell) => cell.replaceAll("`", ""))))
    .map((line) => line.trimEnd())
    .join("\n");
}
