// Replaces the encrypted values in a stack configuration with placeholders. A pull request from a fork has no access to
// secrets or state, so its preview checks only the configuration, as if the cluster did not exist yet.
//
//   without-secrets.mjs FILE       Run it in the directory where the project's packages are installed.

import { generateKeyPairSync } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const { parse, stringify } = createRequire(join(process.cwd(), "x"))("yaml");
const [file] = process.argv.slice(2);
// `environment` imports from Pulumi ESC, which needs a login.
const { encryptionsalt, encryptedkey, secretsprovider, environment, config, ...rest } =
  parse(readFileSync(file, "utf8")) ?? {};
const { privateKey } = generateKeyPairSync("ec", {
  namedCurve: "P-256",
  privateKeyEncoding: { type: "sec1", format: "pem" },
  publicKeyEncoding: { type: "spki", format: "pem" },
});

/** Replaces each secret with a placeholder. A private key is replaced with a new key that no machine accepts. */
function replaceSecrets(name, value) {
  if (Array.isArray(value)) return value.map((each) => replaceSecrets(name, each));
  if (value === null || typeof value !== "object") return value;
  if (name === "manifest" && value.secure) return "{ apiVersion: v1, kind: Secret, metadata: { name: placeholder } }";
  if (typeof value.secure === "string") return /privateKey$/i.test(name) ? privateKey : "secret";
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, replaceSecrets(key, each)]));
}

// Drop custom CAs and SSH passphrases, because the generated key matches no CA certificate and has no passphrase.
const kept = Object.entries(config ?? {}).filter(([key]) => !/:(authorities|ssh\w*Passphrase)$/.test(key));
writeFileSync(file, stringify({ ...rest, config: replaceSecrets("", Object.fromEntries(kept)) }));
