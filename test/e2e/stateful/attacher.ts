// The controller half of a CSI driver whose volumes detach slowly. The real attach/detach controller drives it. It has
// no node plugin, so its pod never starts, and is also a workload that was already broken.

import { connect } from "node:net";
import type { Any, Lab } from "../../support/cluster/lab";
import { pause } from "../../support/process";
import { deployment, yaml } from "../addons/manifests";

const driver = "slow.csi.example.com";
const detachSeconds = 15;

function listObjects() {
  const size = { storage: "1Gi" };
  const access = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
  const pod: Any = deployment();
  Object.assign(pod.spec.template.spec, {
    nodeSelector: { "kubeadm-ha/pool": "general" },
    volumes: [{ name: "files", persistentVolumeClaim: { claimName: "files" } }],
  });
  pod.spec.template.spec.containers[0].volumeMounts = [{ name: "files", mountPath: "/files" }];
  const metadata = { name: "files" };
  return [
    { apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", metadata: { name: driver } },
    {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata,
      spec: { ...access, capacity: size, csi: { driver, volumeHandle: "disk/1" } },
    },
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata,
      spec: { ...access, volumeName: "files", resources: { requests: size } },
    },
    pod,
  ];
}

const kubeletRuns = (host: string) =>
  new Promise<boolean>((resolve) => {
    const socket = connect({ host, port: 10250, timeout: 3000 });
    const end = (result: boolean) => () => resolve(Boolean(socket.destroy()) && result);
    socket.once("connect", end(true)).once("error", end(false)).once("timeout", end(false));
  });

export class SlowAttacher {
  /** One entry for each finished detachment. `wasAwaited` is true if the kubelet ran until its end. */
  readonly detachments: { node: string; wasAwaited: boolean }[] = [];
  /** The node to which the volume is attached. */
  node?: string;
  private loop?: Promise<void>;
  private isStopped = false;
  private detaching?: { end: number; host: string; wasAwaited: boolean };

  constructor(private readonly lab: Lab) {}

  async start() {
    await this.lab.kubectl(["apply", "-f", "-"], { input: yaml(...listObjects()) });
    this.loop = (async () => {
      // Like any controller, it tries again if the API is briefly unavailable.
      for (; !this.isStopped; await pause(1500)) await this.reconcile().catch(String);
    })();
  }

  async stop() {
    this.isStopped = true;
    await this.loop;
  }

  private async reconcile() {
    const [attachment] = (await this.lab.get("volumeattachments")).items;
    if (attachment === undefined) return;
    const { metadata, spec, status } = attachment;
    const patch = (change: object, ...flags: string[]) =>
      this.lab.kubectl([
        "patch",
        "volumeattachment",
        metadata.name,
        "--type=merge",
        "-p",
        JSON.stringify(change),
        ...flags,
      ]);
    if (metadata.deletionTimestamp === undefined) {
      if (status.attached) return;
      await patch({ metadata: { finalizers: [`${driver}/attacher`] } });
      await patch({ status: { attached: true } }, "--subresource=status");
      this.node = spec.nodeName;
      return;
    }
    this.detaching ??= {
      host: (await this.lab.get("node", spec.nodeName)).status.addresses[0].address,
      end: Date.now() + detachSeconds * 1000,
      wasAwaited: true,
    };
    this.detaching.wasAwaited &&= await kubeletRuns(this.detaching.host);
    if (Date.now() < this.detaching.end) return;
    await patch({ metadata: { finalizers: null } });
    this.detachments.push({ node: spec.nodeName, wasAwaited: this.detaching.wasAwaited });
    this.detaching = undefined;
    this.node = undefined;
  }
}
