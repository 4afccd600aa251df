/** A rectangle, in pixels. */
export interface Area {
  x: number;
  y: number;
  width: number;
  height: number;
}

/** An element of a picture. `as` holds its CSS classes. */
export type Shape = { as: string } & (
  | { area: Area }
  | { line: [x: number, y: number][]; arrow?: boolean }
  | { text: string; x: number; y: number }
);

interface Picture {
  title: string;
  /** The text for screen readers. */
  description: string;
  size: { width: number; height: number };
  shapes: Shape[];
}

/** Pairs of fill colour and border colour. `text` holds the normal and the muted text colour. */
const light = {
  ground: ["#ffffff", "#d0d7de"],
  box: ["#f6f8fa", "#818b98"],
  new: ["#dafbe1", "#1a7f37"],
  gone: ["#ffebe9", "#cf222e"],
  replaced: ["#fbefff", "#8250df"],
  changed: ["#fff8c5", "#9a6700"],
  text: ["#1f2328", "#59636e"],
};
const dark: typeof light = {
  ground: ["#0d1117", "#3d444d"],
  box: ["#151b23", "#656c76"],
  new: ["#12261e", "#3fb950"],
  gone: ["#2d1416", "#f85149"],
  replaced: ["#211a35", "#ab7df8"],
  changed: ["#272115", "#d29922"],
  text: ["#f0f6fc", "#9198a1"],
};

function renderStyles({ text: [strong, soft], ...filled }: typeof light): string {
  return [
    `text{fill:${strong}}.soft{fill:${soft}}.wire{stroke:${soft}}.arrow{fill:${soft}}`,
    ...Object.entries(filled).map(
      ([name, [fill, edge]]) => `.${name}{fill:${fill};stroke:${edge}}.${name}-word{fill:${edge}}`,
    ),
  ].join("");
}

/** The CSS follows the viewer's light or dark mode. The SVG has its own background, so it is readable on any page. */
const style = [
  "text{font:13px system-ui,-apple-system,'Segoe UI','DejaVu Sans',sans-serif;text-anchor:middle}",
  ".title{font-size:16px;font-weight:600}.title,.start{text-anchor:start}",
  ".name,.badge{font-weight:600}.soft,.badge{font-size:12px}",
  ".wire{fill:none;stroke-width:1.5}.new,.gone,.replaced,.changed{stroke-width:2}.gone{stroke-dasharray:5 3}",
  renderStyles(light),
  `@media(prefers-color-scheme:dark){${renderStyles(dark)}}`,
].join("\n");

const arrowHead =
  '<marker id="arrow" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto">' +
  '<path class="arrow" d="M0 0 8 4 0 8Z"/></marker>';

export function svg({ title, description, size: { width, height }, shapes }: Picture): string {
  const ground = { area: { x: 0.5, y: 0.5, width: width - 1, height: height - 1 }, as: "ground" };
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" role="img"`,
    `  viewBox="0 0 ${width} ${height}">`,
    `<title>${escaped(title)}</title>`,
    `<desc>${escaped(description)}</desc>`,
    `<style>\n${style}\n</style>`,
    `<defs>${arrowHead}</defs>`,
    ...[ground, ...shapes].map(element),
    "</svg>\n",
  ].join("\n");
}

function element(shape: Shape): string {
  if ("area" in shape) {
    const { x, y, width, height } = shape.area;
    return `<rect class="${shape.as}" x="${x}" y="${y}" width="${width}" height="${height}" rx="6"/>`;
  }
  if ("line" in shape) {
    const head = shape.arrow ? ' marker-end="url(#arrow)"' : "";
    return `<polyline class="${shape.as}" points="${shape.line.map((point) => point.join()).join(" ")}"${head}/>`;
  }
  return `<text class="${shape.as}" x="${shape.x}" y="${shape.y}">${escaped(shape.text)}</text>`;
}

function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
