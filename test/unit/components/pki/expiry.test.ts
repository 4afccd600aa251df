import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { caWarnings } from "../../../../components/pki/expiry";
import { signAgain } from "../../../../components/pki/sign";
import { newAuthority } from "../../../support/authority";
import { shell } from "../../../support/shell/shell";

const valid = async (from, days) => (await newAuthority({ from, days })).certificate;

test("warns only about a CA that expires within a year", async () => {
  const files = { "ca.crt": await valid(-1, 366), "etcd/ca.crt": await valid(-1, 364) };
  expect(caWarnings(files, Date.now())).toEqual([expect.stringContaining("the CA etcd/ca.crt")]);
});

test("an expired certificate is signed again with the same key and lifetime, but only by its own CA", async () => {
  const issuer = await newAuthority({ from: -100, days: 100 });
  const old = new X509Certificate(
    (await newAuthority({ issuer, ca: false, name: "CN=etcd-1", from: -31, days: -1 })).certificate,
  );
  const renewed = new X509Certificate(await signAgain(issuer, `${old}`));
  expect(renewed.subject).toBe("CN=etcd-1");
  expect(renewed.publicKey.equals(old.publicKey)).toBe(true);
  expect(renewed.verify(new X509Certificate(issuer.certificate).publicKey)).toBe(true);
  expect((Date.parse(renewed.validTo) - Date.now()) / 86_400_000).toBeCloseTo(30);
  await expect(signAgain(await newAuthority(), `${old}`)).rejects.toThrow("was not issued by the CA");
});

test.each([
  [-243, 122, ""],
  [-244, 121, "is_near\n"],
  [-366, -1, "is_near\nis_invalid\nexpired\n"],
])(
  "a node classifies a certificate and a kubeconfig that are valid from day %i to day %i",
  async (from, days, expected) => {
    const pem = await valid(from, days);
    const input = { "a.crt": pem, "a.conf": `    client-certificate-data: ${btoa(pem)}\n` };
    for (const file of Object.keys(input)) {
      const script = `for check in is_near is_invalid; do ! expiry_$check $INPUT/${file} || echo $check; done
        expiry_problem $INPUT/${file}`;
      expect(shell(script, { libraries: ["shell/kube/expiry"], input })).toMatchObject({ status: 0, stdout: expected });
    }
  },
);
