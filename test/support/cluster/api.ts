import { once } from "node:events";
import { Worker } from "node:worker_threads";

/** A fake Kubernetes API that serves fixed lists without authentication. It runs in a worker thread. */
export class Api {
  private constructor(
    private readonly worker: Worker,
    readonly url: string,
  ) {}

  /** Starts the server. `lists` maps an API path, such as `api/v1/nodes`, to the objects returned at that path. */
  static async start(lists: Record<string, object[]>): Promise<Api> {
    const worker = new Worker(serve, { eval: true, workerData: lists });
    const [port] = await once(worker, "message");
    return new Api(worker, `http://127.0.0.1:${port}`);
  }

  async stop(): Promise<void> {
    await this.worker.terminate();
  }
}

const serve = `
const { createServer } = require("node:http");
const { parentPort, workerData: lists } = require("node:worker_threads");
const resource = (name, kind, namespaced) => ({ name, kind, namespaced, singularName: "", verbs: ["list"] });
const groupVersion = "certificates.k8s.io/v1";
const discovery = {
  "/api": { kind: "APIVersions", versions: ["v1"] },
  "/apis": {
    kind: "APIGroupList",
    apiVersion: "v1",
    groups: [{ name: "certificates.k8s.io", versions: [{ groupVersion, version: "v1" }] }],
  },
  "/api/v1": {
    kind: "APIResourceList",
    groupVersion: "v1",
    resources: [resource("nodes", "Node", false), resource("pods", "Pod", true)],
  },
  ["/apis/" + groupVersion]: {
    kind: "APIResourceList",
    groupVersion,
    resources: [resource("certificatesigningrequests", "CertificateSigningRequest", false)],
  },
};
const server = createServer(({ url }, response) => {
  const path = url.replace(/[?].*/, "");
  const items = lists[path.slice(1)];
  const answer = items ? { kind: "List", apiVersion: "v1", metadata: {}, items } : discovery[path];
  response.writeHead(answer ? 200 : 404, { "Content-Type": "application/json" }).end(JSON.stringify(answer ?? {}));
});
server.listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));
`;
