// Renders a MIME multipart message for cloud-init: https://docs.cloud-init.io/en/latest/explanation/format.html

export interface Part {
  /** cloud-init names the part in its log. */
  name: string;
  /** The subtype of `text/`. */
  type: string;
  headers: string[];
  text: string;
}

/** Quoted-printable text cannot contain "=_". */
const boundary = "=_kubeadm-ha";

export function renderMultipart(parts: Part[]): string {
  const header = `Content-Type: multipart/mixed; boundary="${boundary}"\nMIME-Version: 1.0\n`;
  return `${[header, ...parts.map(renderPart)].join(`\n--${boundary}\n`)}\n--${boundary}--\n`;
}

function renderPart({ name, type, headers, text }: Part): string {
  const body = encodeBody(text);
  return [
    `Content-Type: text/${type}; charset=utf-8`,
    `Content-Disposition: attachment; filename=${name}`,
    ...(body === text ? [] : ["Content-Transfer-Encoding: quoted-printable"]),
    ...headers,
    "",
    body,
  ].join("\n");
}

/** cloud-init corrupts a body that is not ASCII, so such a text is encoded. Any other text stays readable. */
export function encodeBody(text: string): string {
  if (!/[^\t\n\r -~]|\r(?!\n)/.test(text) && !text.includes(boundary)) return text;
  const toHex = (character: string): string =>
    Buffer.from(character).toString("hex").toUpperCase().replace(/../g, "=$&");
  return text.replace(/[^\n -<>-~]| (?=\n|$)/gu, toHex);
}
