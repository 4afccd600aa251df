import type { CustomCa, CustomCas, SigningOptions } from "../kubeadm/certificate-options";
import { validity } from "../kubeadm/validity";
import type { PlainValues } from "../machine-spec/plain-values";
import type { Problem } from "../util/problems";
import { caProblems } from "./custom-ca";

/** Validates the certificate validity periods. `path` is the prefix for the option names in messages. */
export function signingProblems(options: SigningOptions | undefined, path: string): Problem[] {
  const { validityDays, authorityValidityDays } = validity(options);
  const problems = Object.entries({ validityDays, authorityValidityDays })
    .filter(([, days]) => days < 1 || days > 36500)
    .map(([key, days]) => ({
      path: `${path}${key}`,
      message: `${days} is not a valid number of days; allowed: 1 to 36500`,
    }));
  if (problems.length > 0 || validityDays <= authorityValidityDays) return problems;
  const message =
    `${validityDays} days is longer than authorityValidityDays (${authorityValidityDays}); a certificate cannot be ` +
    "used after its CA expires";
  return [{ path: `${path}validityDays`, message }];
}

/** Validates all custom CAs, and reports problems under `<path>.<name>`. */
export function authorityProblems(authorities: PlainValues<CustomCas> | undefined, path: string): Problem[] {
  return Object.entries(authorities ?? {}).flatMap(([name, ca]) => customCaProblems(ca, `${path}.${name}`));
}

/** Validates one custom CA. Values that are still unresolved Outputs are skipped. */
export function customCaProblems(ca: PlainValues<CustomCa> | undefined, path: string): Problem[] {
  if (ca === undefined) return [];
  return caProblems(ca.certificate, ca.privateKey).map(({ part, message }) => ({ path: `${path}.${part}`, message }));
}
