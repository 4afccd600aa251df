import { disruptions, type Probe } from "./observe";
import { type Figures, faultReport, gaps, inSeconds, probeFigures } from "./report";
import type { Run, Tried } from "./run";
import type { RequestRecord } from "./traffic";

/** In pixels: the image width, three edges of the timeline, and the heights of a fault's row and of one bar in it. */
const [width, left, right, top, lane, strip] = [1000, 250, 855, 62, 76, 13];

/** The timeline starts this many milliseconds before the fault. */
const before = 1_000;

/**
 * A time without an API response is drawn as an outage if it lasts at least this many milliseconds. Responses normally
 * arrive every 100 ms.
 */
const minGap = 400;

const title = "Availability during each fault, for an outside API client and for a pod on a healthy node";

const colours = {
  ink: "#1f2328",
  grey: "#59636e",
  line: "#d1d9e0",
  fault: "#fff1b8",
  answered: "#6fdd8b",
  gap: "#cf222e",
};

/**
 * Draws the results of a drill as an SVG timeline. Each fault has one row, with reads, writes and a pod's view. The
 * image has its own background, so it is readable on any page.
 */
export function picture(runs: Run[]): string {
  const tried = runs.flatMap((run) => ("leftOut" in run ? [] : [run]));
  const longest = Math.max(10_000, ...tried.map((run) => endOf(run) - run.begun));
  const scale = (right - left) / (before + longest);
  const bottom = top + tried.length * lane;
  const ticks = Array.from({ length: Math.floor(longest / 5_000) + 1 }, (_, i) => {
    const x = left + (before + i * 5_000) * scale;
    return `${rect(x, top - 6, 1, bottom - top + 6, colours.line)}${text(x, bottom + 14, `${i * 5} s`, "middle")}`;
  });
  const size = `viewBox="0 0 ${width} ${bottom + 26}" font-family="sans-serif" font-size="12"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size}>
<title>${title}</title>
${rect(0, 0, width, bottom + 26, "#ffffff")}
${legend()}
${ticks.join("\n")}
${tried.map((run, i) => drawLane(run, top + i * lane, scale)).join("\n")}
</svg>
`;
}

/** When the last request was sent. */
const endOf = ({ requests }: Tried) => Math.max(...requests.map(({ sent }) => sent));

function legend(): string {
  const entries: [string, string][] = [
    [colours.answered, "responding"],
    [colours.gap, "disrupted"],
    [colours.ink, "failed request"],
    [colours.fault, "fault active"],
  ];
  const keys = entries.map(([colour, what], i) => {
    const x = left + i * 160;
    return `${rect(x, 34, colour === colours.ink ? 2 : 12, 11, colour)}${text(x + 17, 44, what)}`;
  });
  return [heading(22, 15, title), ...keys].join("\n");
}

function drawLane(run: Run & Tried, y: number, scale: number): string {
  const { fault, machine, begun, over, requests, pod } = run;
  const { reads, writes } = faultReport(run);
  const end = endOf(run);
  const x = (time: number) => left + (before + Math.min(Math.max(time - begun, -before), end - begun)) * scale;
  const span = (from: number, to: number, y: number, height: number, colour: string) =>
    rect(x(from), y, Math.max(x(to) - x(from), 2), height, colour);
  const bars = [
    requestBar(
      "reads",
      requests.filter(({ write }) => !write),
      reads,
    ),
    requestBar(
      "writes",
      requests.filter(({ write }) => write),
      writes,
    ),
    ...(typeof pod === "string" ? [] : [probeBar("pod DNS", pod.dns), probeBar("pod API", pod.service)]),
  ];
  const draw = ({ name, outages, failed, seconds }: Bar, y: number): string[] => [
    text(left - 6, y + 11, name, "end"),
    span(begun - before, end, y, strip, colours.answered),
    ...outages.map(([from, to]) => span(from, to, y, strip, colours.gap)),
    `<path stroke="${colours.ink}" d="${failed.map(({ sent }) => `M${round(x(sent))} ${y + strip - 4}v4`).join("")}"/>`,
    text(right + 10, y + 11, `${inSeconds(seconds)}, ${failed.length} failed`),
  ];
  return [
    span(begun, over, y - 3, bars.length * (strip + 3) + 3, colours.fault),
    heading(y + 11, 13, fault.what),
    text(12, y + 26, machine),
    ...bars.flatMap((bar, i) => draw(bar, y + i * (strip + 3))),
  ].join("\n");
}

interface Bar {
  name: string;
  outages: [from: number, to: number][];
  failed: { sent: number }[];
  /** The figure that the table shows. */
  seconds: number;
}

function requestBar(name: string, all: RequestRecord[], figures?: Figures): Bar {
  const outages = gaps(all).filter(([from, to]) => to - from >= minGap);
  return { name, outages, failed: all.filter(({ failure }) => failure !== undefined), seconds: figures?.gap ?? 0 };
}

function probeBar(name: string, all: Probe[]): Bar {
  return { name, outages: disruptions(all), failed: all.filter(({ ok }) => !ok), seconds: probeFigures(all).seconds };
}

function heading(y: number, size: number, words: string): string {
  return `<text x="12" y="${y}" fill="${colours.ink}" font-size="${size}">${words}</text>`;
}

function rect(x: number, y: number, width: number, height: number, colour: string): string {
  return `<rect x="${round(x)}" y="${round(y)}" width="${round(width)}" height="${round(height)}" fill="${colour}"/>`;
}

function text(x: number, y: number, words: string, anchor = "start"): string {
  return `<text x="${round(x)}" y="${y}" fill="${colours.grey}" text-anchor="${anchor}">${words}</text>`;
}

const round = (pixels: number) => Math.round(pixels * 10) / 10;
