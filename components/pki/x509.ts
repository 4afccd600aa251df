import { createRequire } from "node:module";
import type * as X509 from "@peculiar/x509";

const load = createRequire(__filename);

/**
 * Loads \@peculiar/x509 on first use, because loading it is slow: it takes as long as all other modules together,
 * excluding the Pulumi SDK. A stack without workers or custom CAs does not need it.
 */
export function loadX509(): typeof X509 {
  load("reflect-metadata");
  return load("@peculiar/x509");
}
