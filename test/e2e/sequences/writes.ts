// Numbered ConfigMaps and Secrets, written through each API server directly.
import https from "node:https";
import { json } from "node:stream/consumers";
import { expect } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { pause } from "../../support/process";

const kinds = ["configmaps", "secrets"];
const namespace = "/api/v1/namespaces/default";

export class Writes {
  /** The acknowledged writes that must exist, such as "secrets/write-7". Other writes may exist too. */
  required = new Set<string>();
  /** Whether `add` writes only ConfigMaps. */
  skipsSecrets = false;
  private count = 0;

  constructor(private readonly lab: Lab) {}

  /** Writes a ConfigMap and a Secret through each API server. A failed write is not an error. */
  async add(addresses: string[]): Promise<void> {
    const write = async (host: string, kind: string) => {
      const name = `write-${this.count++}`;
      const body = { metadata: { name }, data: { name: kind === "secrets" ? btoa(name) : name } };
      const answer = await this.send(host, `${namespace}/${kind}`, body).catch(() => undefined);
      if (answer?.metadata?.name === name) this.required.add(`${kind}/${name}`);
    };
    const written = this.skipsSecrets ? ["configmaps"] : kinds;
    await Promise.all(addresses.flatMap((host) => written.map((kind) => write(host, kind))));
  }

  /** Keeps writing while `work` runs. */
  async during<T>(addresses: string[], work: () => Promise<T>): Promise<T> {
    let running = true;
    const traffic = (async () => {
      while (running) await Promise.all([this.add(addresses), pause(5000)]);
    })();
    try {
      return await work();
    } finally {
      running = false;
      await traffic;
    }
  }

  /** Asserts that the API server returns every required write with its content. */
  async expectReadable(host: string): Promise<void> {
    const found = new Set<string>();
    for (const kind of kinds) {
      const { items, message } = await this.send(host, `${namespace}/${kind}`);
      if (items === undefined) throw new Error(`${host} cannot list ${kind}: ${message}`);
      for (const { metadata, data } of items)
        if ([metadata.name, btoa(metadata.name)].includes(data?.name)) found.add(`${kind}/${metadata.name}`);
    }
    const lost = [...this.required].filter((write) => !found.has(write));
    expect(lost, `acknowledged writes that ${host} does not have`).toEqual([]);
  }

  private send(host: string, path: string, body?: object): Promise<Any> {
    const options = { ...this.lab.client, host, servername: "kubernetes", path, method: body ? "POST" : "GET" };
    const headers = { "content-type": "application/json", accept: "application/json" };
    return new Promise((resolve, reject) => {
      https
        .request({ ...options, headers, signal: AbortSignal.timeout(5000) }, (response) => resolve(json(response)))
        .once("error", reject)
        .end(body && JSON.stringify(body));
    });
  }
}
