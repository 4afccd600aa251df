import { createServer, type Http2Server, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { aim, chosen, faults, type Target } from "../../../../cli/drill/faults";
import { parseProbes } from "../../../../cli/drill/observe";
import { picture } from "../../../../cli/drill/picture";
import { drillReport, table } from "../../../../cli/drill/report";
import type { Run } from "../../../../cli/drill/run";
import { type RequestRecord, trafficDuring } from "../../../../cli/drill/traffic";
import { report } from "../../../../cli/lib/health/report";
import type { ListedMachine } from "../../../../components/remote/inventory";
import { listed, now, whole } from "../../../support/healthy-cluster";

const machines = listed.map((each) => ({ ...each, ssh: { login: { port: 22 } } }) as ListedMachine);

/** Maps each `kubeadm-ha drill` fault to its target machine and script arguments, or to the reason it is skipped. */
function aims(target: Target): Record<string, string> {
  const format = (found: ReturnType<typeof aim>) =>
    typeof found === "string" ? found : `${found.machine.name}: ${found.args.join(" ")}`;
  return Object.fromEntries(faults.map((fault) => [fault.name, format(aim(fault, target, 20))]));
}

describe("the target of a fault", () => {
  test("is the etcd leader for leader faults, and a different machine for all other faults", () => {
    expect(aims({ report: report(whole()), cluster: { machines } })).toEqual({
      kubelet: "cp-1: kubelet 20",
      "api-server": "cp-1: process 20 kube-apiserver",
      etcd: "cp-1: process 20 etcd",
      "etcd-leader": "cp-3: process 20 etcd",
      balancer: "lb-1: process 20 haproxy|nginx",
      link: "cp-1: link 20 10.0.0.13",
      disk: "cp-1: full 20",
      stopped: "cp-1: stopped 20 22",
      killed: "cp-1: killed 20 22",
      frozen: "cp-1: frozen 20 22",
      "leader-stopped": "cp-3: stopped 20 22",
      "leader-killed": "cp-3: killed 20 22",
      "leader-frozen": "cp-3: frozen 20 22",
      address: expect.stringContaining("no virtual IP"),
      "address-leader": expect.stringContaining("not on a machine that runs etcd"),
      partition: expect.stringContaining("no virtual IP"),
    });
  });

  test.each([
    ["cp-1", "cp-2", undefined, "cp-1"],
    ["cp-3", "cp-1", "cp-1", undefined],
  ])(
    "with the virtual IP on %s, only address-leader hits both its holder and the leader",
    (holder, other, ...moves) => {
      const state = { ...report(whole()), virtualAddress: { address: "10.0.0.10", holders: [holder] } };
      const target = { report: state, cluster: { machines: machines.slice(0, 3), colocated: true } };
      const killed = `${holder}: killed 20 22`;
      expect(aims(target)).toMatchObject({
        address: killed,
        "address-leader": killed,
        partition: `${holder}: link 20 ${holder === "cp-1" ? "10.0.0.12,10.0.0.13" : "10.0.0.11,10.0.0.12"}`,
        killed: `${other}: killed 20 22`,
      });
      expect(chosen("address,address-leader").map((fault) => aim(fault, target, 20).newLeader?.name)).toEqual(moves);
    },
  );

  test("is the virtual IP holder for load balancer faults, and an external etcd machine for etcd faults", () => {
    const etcd = ["etcd-1", "etcd-2"].map((name) => ({ ...machines[0], name, role: "etcd" }) as ListedMachine);
    const state = {
      etcd: { ...report(whole()).etcd, leader: "etcd-1" } as Target["report"]["etcd"],
      virtualAddress: { address: "10.0.0.10", holders: ["lb-2"] },
    };
    const second = { ...machines[3], name: "lb-2" };
    const found = aims({ report: state, cluster: { machines: [...machines, second, ...etcd] } });
    expect(found).toMatchObject({
      address: "lb-2: killed 20 22",
      balancer: "lb-2: process 20 haproxy|nginx",
      "leader-killed": "etcd-1: killed 20 22",
      etcd: "etcd-2: process 20 etcd",
      killed: "cp-1: killed 20 22",
    });
  });
});

test("--only selects faults in the drill's order and rejects unknown names", () => {
  expect(chosen("leader-killed,etcd").map(({ name }) => name)).toEqual(["etcd", "leader-killed"]);
  expect(() => chosen("etcd,power,")).toThrow(/^unknown fault in --only: power, ; expected .*: kubelet, /);
});

/**
 * Returns fake records of API requests, ten per second. The API does not respond between `from` and `to`, in
 * milliseconds after the fault starts. The first `failed` requests fail.
 */
function requestsOf(write: boolean, [from, to]: [number, number], failed = 0): RequestRecord[] {
  return Array.from({ length: 60 }, (_, i) => {
    const sent = now - 1_000 + i * 100;
    const ended = sent >= now + from && sent < now + to ? now + to : sent + 10;
    return { write, sent, ended, ...(i < failed ? { failure: "no response within 2 s" } : {}) };
  });
}

const [kubelet, , , leader, , , , , killed] = faults;
const runs: Run[] = [
  {
    fault: kubelet,
    machine: "cp-1",
    begun: now,
    over: now + 3_000,
    requests: [...requestsOf(false, [0, 0]), ...requestsOf(true, [0, 0], 2)],
    lost: [],
    pod: {
      node: "cp-2",
      localDns: true,
      ...parseProbes("dns 3 ok\nservice 1 failed\nservice 2 ok\nservice 3 failed", now + 3_000),
    },
    after: report({ ...whole(), now: now + 5_000 }),
  },
  {
    fault: leader,
    machine: "cp-3",
    begun: now,
    over: now,
    requests: [...requestsOf(false, [0, 700]), ...requestsOf(true, [0, 2_900])],
    lost: ["drill-7"],
    pod: "cp-1: the pod did not start",
    after: report({ ...whole(), now: now + 5_000 }),
  },
  { fault: killed, leftOut: "cp-1: nftables is not installed" },
];

test("a gap lasts until the next response arrives, even if that request was sent earlier", () => {
  const { kept, faults: found } = drillReport("prod", runs);
  expect(kept).toBe(false);
  expect(found).toEqual([
    {
      name: "kubelet",
      what: kubelet.what,
      kept: true,
      machine: "cp-1",
      reads: { sent: 60, failed: 0, gap: 0.1 },
      writes: { sent: 60, failed: 2, gap: 0.21 },
      lost: 0,
      promised: { read: 1, write: 1.5 },
      wholeAfter: 2,
      pod: {
        node: "cp-2",
        dns: { sent: 1, failed: 0, seconds: 0 },
        service: { sent: 3, failed: 2, seconds: 2.2 },
        dnsLimit: 3,
      },
    },
    expect.objectContaining({ kept: false, reads: { sent: 60, failed: 0, gap: 0.79 }, lost: 1, wholeAfter: 5 }),
    { name: "killed", what: killed.what, kept: true, leftOut: "cp-1: nftables is not installed" },
  ]);
});

const dnsFailing = (localDns: boolean, ...ages: number[]) => ({
  pod: { node: "cp-2", localDns, ...parseProbes(ages.map((age) => `dns ${age} failed`).join("\n"), now) },
});

test.each([
  ["DNS queries that fail on and off for 4 s", dnsFailing(true, 1, 3, 5), false],
  ["two failed queries that are far apart", dnsFailing(true, 1, 20), true],
  ["failing queries if CoreDNS does not run on every node", dnsFailing(false, 1, 3, 5), true],
  ["two holders of the virtual IP", { holders: ["cp-1", "cp-2"] }, false],
  ["no holder", { holders: [] }, false],
  ["one holder", { holders: ["cp-2"] }, true],
])("the verdict on %s", (_, change, kept) => {
  expect(drillReport("prod", [{ ...runs[0], ...change }]).kept).toBe(kept);
});

test("renders a drill as a table and as a picture", () => {
  expect(table(drillReport("prod", runs))).toMatchSnapshot();
  expect(picture(runs)).toMatchSnapshot();
  expect(table(drillReport("prod", runs.slice(-1)))).toContain("prod: every fault was skipped");
});

describe("traffic", () => {
  let server: Http2Server;
  /** Resolves when the fake API server has stored 12 writes. Tests wait for this instead of for a fixed time. */
  let enough: Promise<void>;
  afterEach(() => server.close());

  /** Starts a fake API server. `onWrite` decides whether each write is stored. */
  async function api(onWrite: (name: string, stream: ServerHttp2Stream) => boolean): Promise<string> {
    const names: string[] = [];
    let done = () => {};
    enough = new Promise((resolve) => {
      done = resolve;
    });
    server = createServer().on("stream", (stream, headers) => {
      const { ":method": method, ":path": path = "" } = headers;
      let text = "";
      stream.on("error", () => {});
      stream.on("data", (part) => {
        text += part;
      });
      stream.on("end", () => {
        const answer = (body: object) => {
          stream.respond({ ":status": 200 });
          stream.end(JSON.stringify(body));
        };
        if (path === "/api/v1/namespaces") return answer({ metadata: { name: "kubeadm-ha-drill-x" } });
        if (method !== "POST") return answer({ items: names.map((name) => ({ metadata: { name } })) });
        const { name } = JSON.parse(text).metadata;
        if (onWrite(name, stream)) names.push(name);
        if (names.length === 12) done();
        if (!stream.closed) answer({});
      });
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  const during = async (url: string) => trafficDuring({ server: url, tls: {}, headers: {} }, () => enough);

  test("counts a missing write as lost only if it was acknowledged", async () => {
    const url = await api((name, stream) => {
      if (name === "drill-3") stream.session?.destroy();
      return name !== "drill-3" && name !== "drill-5";
    });
    const { requests, lost } = await during(url);
    expect(lost).toEqual(["drill-5"]);
    const failed = requests.filter(({ failure }) => failure !== undefined);
    expect(failed.length).toBeGreaterThan(0);
    // The client reconnects after a connection is closed.
    expect(requests.length - failed.length).toBeGreaterThan(10);
    expect(requests.slice(-8).every(({ failure }) => failure === undefined)).toBe(true);
  });

  test.each(["", '{"kind":'])("fails a request whose connection breaks after the response body %j", async (part) => {
    const url = await api((name, stream) => {
      if (name === "drill-3") {
        stream.respond({ ":status": 201 });
        stream.respond = () => {};
        stream.end = () => stream;
        // The answer to the ping shows that the client has received the start of the response.
        stream.write(part, () => stream.session?.ping(() => stream.session?.destroy()));
      }
      return true;
    });
    const { requests, lost } = await during(url);
    expect(lost).toEqual([]);
    expect(requests.map(({ failure }) => failure)).toContain("the response was incomplete");
    expect(requests.at(-1)?.failure).toBeUndefined();
  });

  test("fails a request after 2 s without a response, and does not retry it", async () => {
    let attempts = 0;
    const url = await api((name, stream) => {
      if (name === "drill-1") {
        attempts++;
        stream.respond = () => {};
        stream.end = () => stream;
      }
      return true;
    });
    const { requests, lost } = await during(url);
    const failed = requests.filter(({ failure }) => failure !== undefined);
    expect(failed.map(({ write, failure }) => [write, failure])).toEqual([
      [true, expect.stringMatching(/no response .*2 s/)],
    ]);
    expect([attempts, lost]).toEqual([1, []]);
  });
});
