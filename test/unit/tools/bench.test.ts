import { expect, test } from "vitest";
import { SshConnections } from "../../bench/connections";
import { previewsTable, unchangedTable } from "../../bench/figures";

test("compares a preview without changes to an empty program, pair by pair", () => {
  const pair = (cpu: number, wall: number) => ({ pulumi: { cpu, wall }, empty: { cpu: 1, wall: 2 } });
  const rows = unchangedTable([pair(1.5, 3), pair(10, 1), pair(1.25, 5), pair(1.75, 4)]);
  expect(rows.at(-1).split(/ {2,}/)).toEqual(["ratio", "1.63 (1.25 to 10.00)", "1.75 (0.50 to 2.50)"]);
});

test("computes the cost per worker from the difference to the preview with fewer workers", () => {
  const rows = previewsTable([
    { workers: 10, cpu: 3, wall: 4, memory: 218 },
    { workers: 10, cpu: 4, wall: 5, memory: 218 },
    { workers: 10, cpu: 2, wall: 4, memory: 218 },
    { workers: 100, cpu: 12, wall: 13, memory: 326 },
  ]);
  expect(rows.map((row) => row.split(/ {2,}/))).toEqual([
    ["workers", "CPU s", "times the first", "s", "MiB", "CPU s/worker", "s/worker", "MiB/worker"],
    ["10", "3.0 (2.0 to 4.0)", "1.0 (0.7 to 1.3)", "4.0 (4.0 to 5.0)", "218"],
    ["100", "12.0 (12.0 to 12.0)", "4.0 (4.0 to 4.0)", "13.0 (13.0 to 13.0)", "326", "0.100", "0.100", "1.200"],
  ]);
});

test("counts SSH connections, and the connections and round trips on the critical path", () => {
  const connections = new SshConnections();
  const record = (time: number, from: number, to: number, data: string, syn = false) => {
    const headers = Buffer.alloc(40);
    Object.assign(headers, { 0: 0x45, 9: 6, 32: 0x50, 33: syn ? 2 : 16 });
    headers.writeUInt16BE(from, 20);
    headers.writeUInt16BE(to, 22);
    connections.record(Buffer.concat([headers, Buffer.from(data)]), time);
  };
  /** A request in two packets, an answer, an empty acknowledgement, and a second request with its answer. */
  const converse = (start: number, port: number, server = 22) => {
    record(start, port, server, "", true);
    record(start + 1, port, server, "request");
    record(start + 1, port, server, "more");
    record(start + 2, server, port, "answer");
    record(start + 2, port, server, "");
    record(start + 2, server, port, "more");
    record(start + 3, port, server, "request");
    record(start + 4, server, port, "answer");
  };
  converse(0, 5000);
  converse(2, 5001);
  converse(5, 5000);
  converse(20, 5002, 6443);
  expect(connections.count()).toEqual({ connections: 3, critical: 2, roundTrips: 6 });
});
