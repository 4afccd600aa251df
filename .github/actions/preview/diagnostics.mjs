// Finds the errors in what Pulumi writes to standard error.

/** Pulumi's SDK adds this prefix to an error once for each property that waits for the failed value. */
const serializing = /error serializing property "[^"]*": /g;

/**
 * Splits Pulumi's standard error into errors and other messages, such as warnings. Returns each message once.
 *
 * @param {string} text
 * @returns {{ errors: string[], others: string[] }}
 */
export function splitDiagnostics(text) {
  const all = text.replace(serializing, "").split(/^(?=(?:error|warning): )/m);
  const messages = [...new Set(all.map((message) => message.trim()))].filter((message) => message !== "");
  const isError = (message) => message.startsWith("error: ");
  return { errors: messages.filter(isError), others: messages.filter((message) => !isError(message)) };
}
