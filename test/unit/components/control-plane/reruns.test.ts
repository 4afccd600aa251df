import { afterEach, expect, test, vi } from "vitest";
import {
  renewalsAfter,
  renewalTime,
  uploadTrigger,
} from "../../../../components/control-plane/kubeadm-certificates/reruns";
import { readCertificates } from "../../../../components/util/certificates";
import { newAuthority } from "../../../support/authority";

afterEach(() => vi.useRealTimers());

test("the join credentials are created again only while the joins are unfinished", () => {
  expect(uploadTrigger("b", undefined, undefined)).toBe("b");
  expect(uploadTrigger("b", "a", "a")).toBe("b");
  const resumed = uploadTrigger("b", "b", "a");
  expect(resumed).not.toBe("b");
  vi.setSystemTime(Date.now() + 2 * 3_600_000);
  expect(uploadTrigger("b", "b", undefined)).not.toBe(resumed);
  expect(uploadTrigger("b", "b", resumed)).toBe(resumed);
});

test("the kubeconfig is renewed in the last twelfth of its lifetime", async () => {
  const { certificate } = await newAuthority();
  const [{ validFrom, validTo }] = readCertificates(certificate);
  const due = renewalTime(`    client-certificate-data: ${Buffer.from(certificate).toString("base64")}\n`);
  const after = (part) => {
    vi.setSystemTime(Date.parse(validFrom) + part * (Date.parse(validTo) - Date.parse(validFrom)));
    return renewalsAfter({ renewals: 2, due });
  };
  expect([after(0.9), after(0.92), after(2), renewalsAfter(undefined)]).toEqual([2, 3, 3, 0]);
});
