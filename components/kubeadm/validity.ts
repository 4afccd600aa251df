import type { SigningOptions } from "./certificate-options";

/** The validity periods of certificates and CAs in days, with defaults applied. */
export function validity({
  validityDays = 365,
  authorityValidityDays = 3650,
}: SigningOptions = {}): Required<Pick<SigningOptions, "validityDays" | "authorityValidityDays">> {
  return { validityDays, authorityValidityDays };
}

/** The validity period of leaf certificates, in hours. */
export function leafHours(options?: SigningOptions): number {
  return 24 * validity(options).validityDays;
}
