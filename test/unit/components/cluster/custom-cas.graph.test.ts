import { beforeAll, expect, test } from "vitest";
import { certificatesIn } from "../../../../components/util/certificates";
import { type Authority, newAuthority } from "../../../support/authority";
import { labConfig, labFacts } from "../../../support/fixtures";
import { type Registration, recordGraph } from "../../../support/pulumi/graph";

let graph: Registration[];
let root: Authority;
let own: Authority;

beforeAll(async () => {
  labFacts();
  root = await newAuthority({ name: "CN=Root" });
  own = await newAuthority({ name: "CN=Clusters", issuer: root });
  const config = {
    ...labConfig,
    cluster: { ...labConfig.cluster, certificates: { validityDays: 90, authorityValidityDays: 1000 } },
    authorities: { cluster: own },
  };
  graph = await recordGraph({ config, stack: "lab" });
});

const stdin = (name: string) => String(graph.find((r) => r.name === name && r.type.endsWith(":Command"))?.clear.stdin);
const ofType = (type: string) => graph.filter((r) => r.type.endsWith(`:${type}`));

test("generates only the CAs that the user did not provide, with the configured validity periods", () => {
  expect(ofType("SelfSignedCert").map(({ name }) => name)).toEqual(["lab-pki-front-proxy-ca", "lab-pki-etcd-ca"]);
  for (const { inputs, ignoreChanges, name } of ofType("SelfSignedCert")) {
    expect(inputs.validityPeriodHours, name).toBe(24_000);
    expect(ignoreChanges, "a new validity period must not replace the CA").toEqual(["validityPeriodHours"]);
  }
  for (const { inputs, name } of ofType("LocallySignedCert")) expect(inputs.validityPeriodHours, name).toBe(24 * 90);
});

test("nodes trust only the intermediate CA, and clients that need a root CA get the full chain", () => {
  const [intermediate] = certificatesIn(own.certificate);
  for (const step of ["lab-init", "lab-cp-2-join"]) {
    expect(fileIn(stdin(step), "pki/ca.crt")).toBe(intermediate);
    expect(fileIn(stdin(step), "pki/ca-chain.crt")).toBe(own.certificate);
    expect(fileIn(stdin(step), "pki/ca.key")).toBe(own.privateKey);
    expect(stdin(step)).toMatch(/name: root-ca-file\n +value: \/etc\/kubernetes\/pki\/ca-chain.crt\n/);
  }
  expect(fileIn(stdin("lab-lb-1-configure"), "ca.crt")).toBe(own.certificate);
});

test("the custom CA's private key appears only in secret inputs", () => {
  expect(JSON.stringify(graph.map((r) => ({ ...r, clear: undefined })))).not.toContain("PRIVATE KEY");
});

/** Extracts an input file from the stdin of a Command resource, where it is embedded as a here-document. */
function fileIn(text: string, file: string): string | undefined {
  const [, content] = new RegExp(`/input/${file} <<'(?:\\w+)'\\n([\\s\\S]*?)\\nend_`).exec(text) ?? [];
  return content && `${content}\n`;
}
