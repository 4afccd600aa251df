import { expect, test } from "vitest";
import { downState, haproxyConfig } from "../../../../components/load-balancer/haproxy";
import { keepalivedConfig } from "../../../../components/load-balancer/keepalived";
import { nginxConfig } from "../../../../components/load-balancer/nginx";
import { Elsewhere } from "../../../support/shell/elsewhere";
import { shell } from "../../../support/shell/shell";

const backends = [
  { name: "cp-1", address: "10.0.0.11" },
  { name: "cp-2", address: "2001:db8::12" },
];

test("renders the HAProxy configuration", () => {
  expect(haproxyConfig(backends)).toMatchSnapshot();
});

test("HAProxy tolerates an API server that waits for etcd, and detects an unreachable API server within 6 s", () => {
  const config = haproxyConfig(backends);
  const seconds = (word: string) => {
    const [, number, unit] = new RegExp(`\\b${word} (\\d+)(ms|s)\\b`).exec(config) ?? [];
    return Number(number) / (unit === "ms" ? 1000 : 1);
  };
  const fall = Number(/\bfall (\d+)/.exec(config)?.[1]);
  // HAProxy's health check must connect within `timeout connect` or `inter`, whichever is shorter. It then waits up to
  // `timeout check` for the response.
  const connection = Math.min(seconds("timeout connect"), seconds("inter"));
  const between = (fall - 1) * seconds("inter");
  expect(seconds("inter") + fall * connection + between).toBeLessThanOrEqual(6);
  // HAProxy must wait longer than kube-apiserver's --etcd-healthcheck-timeout plus --etcd-readycheck-timeout.
  expect(seconds("timeout check")).toBeGreaterThan(2 + 2);
  // kube-apiserver caches the result of its etcd check for 1 s, so HAProxy's failed checks must span more than 1 s.
  expect(between).toBeGreaterThan(1);
  expect(seconds("inter") + fall * seconds("timeout check") + between).toBeLessThanOrEqual(18);
});

test("HAProxy's initial state file marks every backend as down, and has a value for each field in its header", () => {
  const [version, header, ...servers] = downState(backends).trimEnd().split("\n");
  expect(version).toBe("1");
  const fields = header.replace("# ", "").split(" ");
  for (const [i, line] of servers.entries()) {
    const values = Object.fromEntries(line.split(" ").map((value, f) => [fields[f], value]));
    expect(line.split(" ")).toHaveLength(fields.length);
    expect(values).toMatchObject({
      be_name: "control-planes",
      srv_name: backends[i].name,
      srv_op_state: "0",
      srv_check_health: "0",
    });
  }
});

test("renders the NGINX configuration", () => {
  expect(nginxConfig(backends)).toMatchSnapshot();
});

test("renders the keepalived configuration", () => {
  expect(
    keepalivedConfig({
      address: "10.0.0.8",
      peers: ["10.0.0.9"],
      virtualAddress: "10.0.0.10",
      virtualRouterId: 51,
    }),
  ).toMatchSnapshot();
});

test("keepalived uses VRRP version 3 and a /128 prefix for an IPv6 virtual IP", () => {
  const config = keepalivedConfig({
    address: "2001:db8::8",
    peers: ["2001:db8::9"],
    virtualAddress: "2001:db8::10",
    virtualRouterId: 51,
  });
  expect(config).toContain("  version 3\n  virtual_ipaddress {\n    2001:db8::10/128 dev $INTERFACE\n");
});

test("keepalived keeps a removed peer while that peer is still running, and drops an unreachable peer", () => {
  const router = { address: "10.0.0.8", virtualAddress: "10.0.0.10", virtualRouterId: 51 };
  const { stdout, stderr } = shell(
    `keepalived_keep_former "$INPUT/present" "$INPUT/next"; keepalived_peers "$INPUT/next"`,
    {
      libraries: ["load-balancer/keepalived"],
      input: {
        present: keepalivedConfig({ ...router, peers: ["10.0.0.6", "10.0.0.7", "10.0.0.9"] }),
        next: keepalivedConfig({ ...router, peers: ["10.0.0.9"] }),
      },
      // Only 10.0.0.7 accepts connections on port 6443.
      programs: { timeout: 'case "$*" in *10.0.0.7*) ;; *) exit 1 ;; esac' },
    },
  );
  expect(stdout, stderr).toBe("10.0.0.7\n10.0.0.9\n");
});

/** Returns the error, if any, for a machine on which an unmanaged HAProxy or NGINX listens on these ports. */
function refusedFor(kind: string, ...ports: number[]): string {
  const line = (program: string, port: number) => `echo 'LISTEN 0 128 *:${port} *:* users:(("${program}",pid=9,fd=7))'`;
  const machine = new Elsewhere({ ss: [line("sshd", 22), ...ports.map((port) => line(kind, port))].join("\n") });
  return machine.run(["load-balancer/ports"], `ports_refuse_used ${kind}`).stderr;
}

test("rejects an existing load balancer that serves other ports, and accepts it if it serves only the API", () => {
  expect(refusedFor("haproxy", 443, 6443, 8404)).toMatch(/^error: haproxy .*listens on port 443, 8404,/);
  expect(refusedFor("haproxy", 6443)).toBe("");
  expect(refusedFor("haproxy", 80)).toContain("listens on port 80,");
  expect(refusedFor("nginx", 80, 6443)).toBe("");
  expect(refusedFor("nginx", 80, 443)).toContain("listens on port 443,");
});
