import type { DrawnCluster, Mark } from "./drawn";
import { marks, styleOf } from "./marks";
import { arrangeRows, type Box, type Row } from "./rows";
import { type Area, type Shape, svg } from "./svg";

// All sizes are in pixels. Fonts differ between systems, so the character widths assume the widest font.
const letter = { name: 8.2, note: 7.3 };
const line = 18;
const gap = 16;
const margin = 24;
/** The width of the label column, left of the rows. */
const labels = 150;
/** The space between two rows, for the connecting lines. */
const between = 46;
/** The maximum width of a row. Viewers scale a wider picture down, which makes its text too small. */
const widest = 920;
const narrowest = 112;

/** Draws a cluster as SVG. */
export function drawing(cluster: DrawnCluster): string {
  const { title, rows } = arrangeRows(cluster);
  // Control-plane nodes and etcd machines get the same box width, so that their columns line up.
  const machines = rows.slice(2).flatMap(({ boxes }) => boxes);
  const most = Math.max(...rows.slice(2).map(({ boxes }) => boxes.length));
  const widths = rows.map(({ boxes }, i) => (i < 2 ? boxWidth(boxes, boxes.length) : boxWidth(machines, most)));
  const inner = Math.max(...rows.map(({ boxes }, i) => boxes.length * (widths[i] + gap) - gap));
  const shapes: Shape[] = [{ text: title, x: margin, y: margin + 12, as: "title" }];
  let above: Point[] = [];
  let y = margin + 34;
  for (const [i, row] of rows.entries()) {
    const areas = layOutRow(row, widths[i], y, margin + labels + inner / 2);
    const height = Math.max(areas[0].height, row.label.length * line);
    shapes.push(...wires(above, areas.map(topOf)), ...labelShapes(row.label, y + height / 2));
    if (row.peers) shapes.push({ line: [middleOf(areas[0]), middleOf(areas[areas.length - 1])], as: "wire" });
    shapes.push(...row.boxes.flatMap((box, at) => boxShapes(box, areas[at])));
    above = areas.map((area) => [topOf(area)[0], area.y + area.height]);
    y += height + between;
  }
  const used = (Object.keys(marks) as Mark[]).filter((mark) =>
    rows.some(({ boxes }) => boxes.some((box) => box.mark === mark)),
  );
  const legend = legendShapes(used, y - between + 34);
  const size = {
    width: Math.round(Math.max(inner + labels, title.length * 10) + 2 * margin),
    height: y - between + margin + (used.length > 0 ? 26 : 0),
  };
  return svg({ title, description: describe(rows), size, shapes: [...shapes, ...legend] });
}

type Point = [x: number, y: number];

const topOf = ({ x, y, width }: Area): Point => [x + width / 2, y];
const middleOf = ({ x, y, width, height }: Area): Point => [x + width / 2, y + height / 2];

/**
 * Returns a box width that fits the longest text in `boxes`. The width is limited so that `count` boxes fit in a row.
 */
function boxWidth(boxes: Box[], count: number): number {
  const needed = boxes.map(({ name, note = "", badge = "" }) =>
    Math.max(name.length * letter.name, note.length * letter.note, badge.length * letter.note),
  );
  return Math.round(Math.min(Math.max(narrowest, ...needed.map((each) => each + 20)), widest / count - gap));
}

function layOutRow({ boxes }: Row, width: number, y: number, centre: number): Area[] {
  const lines = Math.max(2, ...boxes.map((box) => textsOf(box).length));
  const left = centre - (boxes.length * (width + gap) - gap) / 2;
  return boxes.map((_, i) => ({ x: Math.round(left + i * (width + gap)), y, width, height: 16 + line * lines }));
}

/** Draws the lines that connect one row of boxes to the next row, through one shared horizontal line. */
function wires(above: Point[], below: Point[]): Shape[] {
  if (above.length === 0) return [];
  const bus = below[0][1] - between / 2 - 4;
  const xs = [...above, ...below].map(([x]) => x);
  return [
    {
      line: [
        [Math.min(...xs), bus],
        [Math.max(...xs), bus],
      ],
      as: "wire",
    },
    ...above.map(
      ([x, y]): Shape => ({
        line: [
          [x, y],
          [x, bus],
        ],
        as: "wire",
      }),
    ),
    ...below.map(
      ([x, y]): Shape => ({
        line: [
          [x, bus],
          [x, y - 1],
        ],
        as: "wire",
        arrow: true,
      }),
    ),
  ];
}

function labelShapes(label: string[], middle: number): Shape[] {
  const first = middle - ((label.length - 1) * line) / 2 + 5;
  return label.map((text, i) => ({
    text: truncate(text, labels, letter.note),
    x: margin,
    y: first + i * line,
    as: i === 0 ? "name start" : "soft start",
  }));
}

function textsOf({ name, note, badge, mark }: Box): { text: string; as: string }[] {
  return [
    { text: name, as: "name" },
    ...(note ? [{ text: note, as: "soft" }] : []),
    ...(badge && mark ? [{ text: badge, as: `badge ${styleOf(mark)}-word` }] : []),
  ];
}

function boxShapes(box: Box, area: Area): Shape[] {
  const texts = textsOf(box);
  const [x, middle] = middleOf(area);
  const first = middle - ((texts.length - 1) * line) / 2 + 5;
  return [
    { area, as: box.mark ? styleOf(box.mark) : "box" },
    ...texts.map(({ text, as }, i) => ({
      text: truncate(text, area.width - 12, as === "name" ? letter.name : letter.note),
      x,
      y: first + i * line,
      as,
    })),
  ];
}

function truncate(text: string, width: number, letterWidth: number): string {
  const maxLength = Math.floor(width / letterWidth);
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}

function legendShapes(used: Mark[], y: number): Shape[] {
  let x = margin;
  return used.flatMap((mark) => {
    const text = `${marks[mark].sign} ${marks[mark].legend}`;
    const at = x;
    x += 50 + text.length * letter.note;
    return [
      { area: { x: at, y: y - 11, width: 22, height: 14 }, as: styleOf(mark) },
      { text, x: at + 30, y, as: "soft start" },
    ];
  });
}

/** A text description of the picture, for screen readers. */
function describe(rows: Row[]): string {
  const words = (box: Box) => textsOf(box).map(({ text }) => text);
  return rows
    .map(({ label, boxes }) => `${label.join(", ")}: ${boxes.map((box) => words(box).join(" ")).join(", ")}.`)
    .join(" ");
}
