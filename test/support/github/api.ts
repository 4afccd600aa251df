import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

/** A fake GitHub server with the comment and issue endpoints that this repository's GitHub Action calls. */
export class GitHubDouble {
  readonly entries: { number: number; id: number; body: string; title?: string; state: string; user: object }[] = [];
  private readonly server: Server = createServer(async (request, response) => {
    let text = "";
    for await (const chunk of request) text += chunk;
    const { pathname, searchParams } = new URL(request.url ?? "", "http://x");
    const [page, size] = ["page", "per_page"].map((name) => Number(searchParams.get(name)));
    const answer = (status: number, body: unknown) => response.writeHead(status).end(JSON.stringify(body));
    if (request.headers.authorization !== "Bearer token") return answer(401, "invalid token");
    if (request.method === "GET") {
      const open = this.entries.filter(({ state }) => state === "open");
      return answer(200, open.slice((page - 1) * size, page * size));
    }
    const fields = JSON.parse(text);
    if (request.method === "POST") this.add(fields);
    else Object.assign(this.entries.find(({ id }) => pathname.endsWith(`/${id}`)) ?? {}, fields);
    answer(200, {});
  });

  add(entry: { body: string }, type = "Bot"): void {
    const id = this.entries.length + 1;
    this.entries.push({ id, number: id, state: "open", user: { type }, ...entry });
  }

  async start(): Promise<string> {
    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.server.close();
  }
}
