import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";

const script = join(__dirname, "../../../../components/control-plane/approver/approve.sh");
const own = "ip-10-0-0-11.eu-central-1.compute.internal";
const nodes = `cp-1 10.0.0.11 192.0.2.11 fd00::11 DNS:${own} IP:203.0.113.11
cp-2 10.0.0.12 DNS:ip-10-0-0-12.eu-central-1.compute.internal
`;
const usages = "digital+signature,server+auth,";
let key: string;

beforeAll(() => {
  key = join(mkdtempSync(join(tmpdir(), "approve-")), "key");
  execFileSync("openssl", ["genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", key]);
});

function request(names: string, subject = "/O=system:nodes/CN=system:node:cp-1"): string {
  const san = names === "" ? [] : ["-addext", `subjectAltName = ${names}`];
  return execFileSync("openssl", ["req", "-new", "-key", key, "-subj", subject, ...san], { encoding: "utf8" });
}

/** Shell code that fakes the two Kubernetes API watches of approve.sh. `$here` is the test's temporary directory. */
interface Api {
  /** Fakes the watch on the ConfigMap that lists the allowed nodes. Prints one line per change. */
  listChanges: string;
  /** Fakes the watch on certificate signing requests. approve.sh exits when this watch ends. */
  requests: string;
}

const unchangedList: Api = { listChanges: "exec sleep 60", requests: "cat $here/line" };

/** Runs approve.sh on one certificate signing request. Returns whether it was approved, and the script's log. */
function review(
  pem: string,
  {
    name = "csr-1",
    user = "system:node:cp-1",
    asked = usages,
    decided = "",
    list = nodes,
    api = unchangedList,
    openssl = "",
  } = {},
) {
  const here = mkdtempSync(join(tmpdir(), "approve-"));
  const line = [name, encodeURIComponent(user), asked, decided, Buffer.from(pem).toString("base64")].join("|");
  writeFileSync(join(here, "nodes"), list);
  writeFileSync(join(here, "line"), `${line}\n`);
  writeFileSync(join(here, "read"), "");
  writeFileSync(join(here, "admin.conf"), "    server: https://10.0.0.10:6443\n");
  writeFileSync(
    join(here, "kubectl"),
    `#!/bin/bash
here=${here}
echo "$*" >>$here/asked
case "$*" in
  *"get csr --watch"*) ${api.requests} ;;
  *" get csr csr-1 "*) cat $here/line ;;
  *" get configmap kubeadm-ha-nodes "*) cat $here/nodes; echo >>$here/read ;;
  *"certificate approve csr-1") touch $here/approved ;;
  *) exit 1 ;;
esac
`,
    { mode: 0o755 },
  );
  writeFileSync(
    join(here, "curl"),
    `#!/bin/bash
here=${here}
case "$*" in
  *configmaps?watch=true*kubeadm-ha-nodes) ${api.listChanges} ;;
  *) exit 1 ;;
esac
`,
    { mode: 0o755 },
  );
  if (openssl) writeFileSync(join(here, "openssl"), `#!/bin/bash\nPATH=\${PATH#*:}\n${openssl}`, { mode: 0o755 });
  const { status, stderr } = spawnSync("bash", [script], {
    encoding: "utf8",
    timeout: 20_000,
    env: { ...process.env, KUBECONFIG: join(here, "admin.conf"), PATH: `${here}:${process.env.PATH}` },
  });
  expect(status, stderr).toBe(0);
  expect(readFileSync(join(here, "asked"), "utf8")).toContain("get csr --watch");
  return { approved: existsSync(join(here, "approved")), logged: stderr.trim() };
}

const pending = (why: string) => ({ approved: false, logged: `csr-1 stays pending: ${why}` });

describe("a kubelet's request is approved for its own", () => {
  test.each([
    ["name and address", "DNS:cp-1, IP:10.0.0.11"],
    ["second address", "IP:192.0.2.11"],
    ["IPv6 address in any notation", "IP:FD00:0:0:0:0:0:0:11"],
    ["extra address", "IP:10.0.0.11, IP:203.0.113.11"],
    ["cloud DNS name", `DNS:${own}, IP:10.0.0.11`],
  ])("%s", (_, names) => expect(review(request(names))).toEqual({ approved: true, logged: "" }));
});

describe.each([
  ["the installed OpenSSL", ""],
  ["OpenSSL 3.0, which exits with 0 after a failed verification", 'openssl "$@" || true'],
  ["OpenSSL 3.2, which reports the verification on standard output", 'openssl "$@" 2>&1'],
])("with %s", (_, openssl) => {
  test("a valid signature is accepted", () => {
    expect(review(request("DNS:cp-1"), { openssl })).toEqual({ approved: true, logged: "" });
  });

  test("a corrupt signature is refused", () => {
    const input = execFileSync("openssl", ["req", "-outform", "DER"], { input: request("DNS:cp-1") });
    input[input.length - 1] ^= 1;
    const corrupt = execFileSync("openssl", ["req", "-inform", "DER"], { input, encoding: "utf8" });
    expect(review(corrupt, { openssl })).toEqual(pending("its signature is invalid"));
  });
});

/** Encodes DNS names as DER, to create requests with names that openssl(1) would not write. */
function rawNames(...names: string[]): string {
  const each = names.map((name) => Buffer.concat([Buffer.from([0x82, name.length]), Buffer.from(name)]));
  const all = Buffer.concat(each);
  return `DER:${Buffer.concat([Buffer.from([0x30, all.length]), all]).toString("hex")}`;
}

test("a request is not approved if a line break in a name hides further names", () => {
  expect(review(request(rawNames("cp-1")))).toEqual({ approved: true, logged: "" });
  expect(review(request(rawNames("cp-1\n", "kubernetes.default.svc")))).toMatchObject({ approved: false });
});

test("a node with a fully qualified name gets a certificate for that name, but not for a similar name", () => {
  const node = "cp-1.example.com";
  const user = `system:node:${node}`;
  const list = `${node} 10.0.0.11\n`;
  const asked = (names: string) => review(request(names, `/O=system:nodes/CN=${user}`), { user, list });
  expect(asked(`DNS:${node}, IP:10.0.0.11`)).toEqual({ approved: true, logged: "" });
  expect(asked("DNS:cp-1xexample.com")).toEqual(pending(`'DNS:cp-1xexample.com' is not a name of ${node}`));
});

describe("a kubelet's request stays pending if it has", () => {
  test.each([
    ["another node's name", "DNS:cp-2", "'DNS:cp-2' is not a name of cp-1"],
    [
      "another node's cloud DNS name",
      "DNS:ip-10-0-0-12.eu-central-1.compute.internal",
      "'DNS:ip-10-0-0-12.eu-central-1.compute.internal' is not a name of cp-1",
    ],
    [
      "only a part of its own name",
      "DNS:ip-10-0-0-11.eu-central-1",
      "'DNS:ip-10-0-0-11.eu-central-1' is not a name of cp-1",
    ],
    [
      "a name that is similar to its own",
      `DNS:${own.replace(".", "x")}`,
      `'DNS:${own.replace(".", "x")}' is not a name of cp-1`,
    ],
    [
      "a wildcard name in addition to its own",
      `DNS:${own}, DNS:*.example.com`,
      "'DNS:*.example.com' is not a name of cp-1",
    ],
    [
      "another node's address",
      "IP:10.0.0.12",
      "10.0.0.12 is not an address of cp-1; if it should be, add it to extraAddresses",
    ],
    ["an IP address as a DNS name", "DNS:10.0.0.11", "'DNS:10.0.0.11' is not a name of cp-1"],
    ["an e-mail address", "email:a@example.com", "'email:a@example.com' is not a name of cp-1"],
    ["no name", "", "it asks for no name"],
  ])("%s", (_, names, why) => expect(review(request(names))).toEqual(pending(why)));

  test("an additional key usage", () =>
    expect(review(request("DNS:cp-1"), { asked: "server+auth,client+auth," })).toEqual(
      pending("it asks for the usage client+auth"),
    ));
  test("a different subject", () =>
    expect(review(request("DNS:cp-1", "/O=system:masters/CN=system:node:cp-1"))).toEqual(
      pending("its subject=CN=system:node:cp-1,O=system:masters is not that of system:node:cp-1"),
    ));
});

test("a request's name cannot inject a second request, a command or a flag", () => {
  for (const name of ["x%0Acsr-2", "a%24%28id%29", "-f"])
    expect(review(request("DNS:cp-1"), { name })).toEqual({
      approved: false,
      logged: `${name} stays pending: no kubelet calls a request so`,
    });
});

test("a request from a user that is not a listed node stays pending, and a decided request is ignored", () => {
  for (const user of ["system:node:cp-9", "cp-1", "system:node:DNS"])
    expect(review(request("DNS:cp-1"), { user })).toEqual(pending(`${user} is not a node of this cluster`));
  expect(review(request("DNS:cp-1"), { decided: "decided" })).toEqual({ approved: false, logged: "" });
});

describe("a pending request", () => {
  const why = "csr-1 stays pending: system:node:cp-1 is not a node of this cluster";
  /**
   * Fakes a change of the node allowlist while a certificate request is pending. After approve.sh has read the
   * allowlist once, its content changes to `text`. The request watch ends after the second read.
   */
  const changes = (text: string): Api => ({
    listChanges: `until [ -s $here/read ]; do sleep 0.05; done; printf '${text}' >$here/nodes; echo '{}'; exec sleep 60`,
    requests: "cat $here/line; until [ $(wc -l <$here/read) = 2 ]; do sleep 0.05; done",
  });

  test("is approved once a missing allowlist is created", () => {
    expect(review(request("DNS:cp-1"), { list: "", api: changes("cp-1 10.0.0.11\\n") })).toEqual({
      approved: true,
      logged: why,
    });
  });

  test("is checked again against the new allowlist when the allowlist changes", () => {
    const list = "cp-2 10.0.0.12\n";
    expect(review(request("IP:10.0.0.11"), { list, api: changes("cp-1 10.0.0.11\\n") })).toEqual({
      approved: true,
      logged: why,
    });
    expect(review(request("IP:10.0.0.11"), { list, api: changes("cp-1 10.0.0.13\\n") })).toEqual({
      approved: false,
      logged: `${why}\ncsr-1 stays pending: 10.0.0.11 is not an address of cp-1; if it should be, add it to extraAddresses`,
    });
  });
});
