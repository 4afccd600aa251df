// Pulumi's command provider marks each credential as secret, also inside a connection that is already secret. The lab's
// double did not do so when releases 0.1 to 0.5 were frozen, so those fixtures lack markers that users' states have.

import { isSecret, secret } from "../pulumi/provider";

const credentials = ["password", "privateKey", "privateKeyPassword"];

/** Adds the missing markers to a state that was exported with `--show-secrets`. */
export function markCredentials(state): void {
  for (const { inputs, outputs } of state?.deployment?.resources ?? [])
    for (const connection of [inputs?.connection, outputs?.connection].filter(isSecret))
      connection.plaintext = JSON.stringify(JSON.parse(connection.plaintext, mark));
}

function mark(key: string, value: unknown): unknown {
  const isPlain = credentials.includes(key) && typeof value === "string";
  return isPlain ? { ...secret(undefined), plaintext: JSON.stringify(value) } : value;
}
