import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo, Server } from "node:net";
import { output } from "../process";

/** The content of each file, by host and path. */
export type Files = Map<string, Buffer | string>;

const portOf = (server: Server): number => (server.address() as AddressInfo).port;

/** Stands in for upstream's download servers on the loopback address: as a mirror, and under their own names. */
export class FileServer {
  readonly files: Files = new Map();
  /** The path and the first byte of each request for a file. */
  readonly requests: string[] = [];
  /** The server closes the connection in the middle of this file. */
  interrupted?: string;
  private readonly http = createServer((request, response) => this.respond("", request, response));
  private readonly https = createTlsServer((request, response) =>
    this.respond(`/${request.headers.host}`, request, response),
  );

  async start(): Promise<void> {
    const key = await output(["openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"]);
    const cert = await output(["bash", "-c", "openssl req -x509 -subj /CN=upstream -key <(cat)"], { input: key });
    this.https.setSecureContext({ key, cert });
    for (const server of [this.http, this.https]) await once(server.listen(0, "127.0.0.1"), "listening");
  }

  stop(): void {
    for (const server of [this.http, this.https]) server.close().closeAllConnections();
  }

  publish(files: Files): void {
    for (const [path, content] of files) this.files.set(path, content);
  }

  /** Serves `https://HOST/PATH` at `MIRROR/HOST/PATH`. */
  get mirror(): string {
    return `http://127.0.0.1:${portOf(this.http)}`;
  }

  /** A `~/.curlrc` that sends the requests for all hosts to this server. */
  get curlrc(): string {
    return `connect-to = "::127.0.0.1:${portOf(this.https)}"\nnoproxy = "*"\ninsecure\n`;
  }

  private respond(prefix: string, { url, headers }: IncomingMessage, response: ServerResponse): void {
    const [path, query] = `${prefix}${url}`.slice(1).split("?");
    // GitHub redirects every download of a release file to a signed URL.
    if (path.startsWith("github.com/") && this.files.has(path) && query === undefined) {
      response.writeHead(302, { location: `${url}?signed` }).end();
      return;
    }
    const from = Number(/^bytes=(\d+)-/.exec(headers.range ?? "")?.[1] ?? 0);
    this.requests.push(`${path} ${from}`);
    if (!this.files.has(path)) {
      response.writeHead(404).end();
      return;
    }
    const content = Buffer.from(this.files.get(path));
    const range = from > 0 && { "content-range": `bytes ${from}-${content.length - 1}/${content.length}` };
    response.writeHead(range ? 206 : 200, { "content-length": content.length - from, ...range });
    if (path !== this.interrupted) response.end(content.subarray(from));
    else response.write(content.subarray(from, content.length >> 1), () => response.destroy());
  }
}

/** Environment variables with which a request for any other server fails at a proxy that does not exist. */
export const loopbackOnly: Record<string, string> = Object.fromEntries(
  Object.entries({
    https_proxy: "http://127.0.0.1:1",
    http_proxy: "http://127.0.0.1:1",
    no_proxy: "127.0.0.1",
  }).flatMap(([key, value]) => [
    [key, value],
    [key.toUpperCase(), value],
  ]),
);
