import { once } from "node:events";
import { createReadStream, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { Upstream } from "../support/bundle/upstream";
import { command, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { flannelImage, labEnvironment } from "../support/place";
import { workload, yaml } from "./addons/manifests";
import { readImages } from "./packages/images";
import { provideMachines } from "./static-up/machines";

// Follows docs/air-gapped.md on machines that reach only each other and the server with the bundle.

const lab = new Lab("bundle", "lab-three");
const upstream = new Upstream();
const directory = join(upstream.folder, "bundle");
const server = createServer(({ url }, response) =>
  createReadStream(join(directory, url))
    .on("error", () => response.writeHead(404).end())
    .pipe(response),
);
const port = () => (server.address() as AddressInfo).port;
let install: object;
let gateway: string;

/** Publishes the lab's binaries and images, and returns the names of two images that only an add-on needs. */
async function publish(): Promise<string[]> {
  const { path } = lab.facts.bundle;
  await upstream.publishReleases({ arch: "amd64", binary: (file) => readFileSync(join(path, file)) });
  const { manifests, blob } = await readImages(join(upstream.folder, "images"), path);
  const push = (image, { text }) => upstream.push(image, text, (digest) => readFileSync(blob(digest)));
  const hosts = { "flannel-io": "ghcr.io", cloudnativelabs: "docker.io" };
  for (const [name, manifest] of manifests)
    if (!name.includes("@")) await push(`${hosts[name.split("/")[0]] ?? "registry.k8s.io"}/${name}`, manifest);
  const shell = manifests.get(flannelImage.replace("ghcr.io/", ""));
  await push("docker.io/library/short:1", shell);
  return ["short:1", `ghcr.io/team/pinned:1@${await push("ghcr.io/team/pinned:1", shell)}`];
}

beforeAll(async () => {
  await upstream.start();
  await lab.begin();
  gateway = lab.gateway;
  await provideMachines(lab, []);
  await once(server.listen(0, gateway), "listening");
  const rules = `table inet isolated { chain output { type filter hook output priority 0;
    oif lo accept; ct state established accept; ip daddr ${gateway} tcp dport ${port()} accept
    ip daddr ${gateway} reject; ip daddr { ${gateway}/24, 10.96.0.0/12, 10.244.0.0/16 } accept; reject; }; }`;
  for (const machine of lab.machines) await lab.on(machine, "nft -f -", { input: `${rules}\n` });
  const containers = (await publish()).map((image, i) => ({
    name: `c${i}`,
    image,
    command: ["sh", "-c", "sleep 3600"],
  }));
  const manifest = yaml(workload("DaemonSet", { name: "app" }, { containers, terminationGracePeriodSeconds: 0 }));
  install = lab.config.cluster.install;
  lab.configure({ cluster: { install: { mode: "bundle" }, addons: [{ name: "app", manifest }], backup: {} } });
});
afterAll(async () => {
  server.close();
  await upstream.stop();
  await lab.end();
});

test("builds a bundle for a stack whose install settings are not complete yet", async () => {
  const { status, stdout, output } = await upstream.bundle([directory], await labEnvironment(lab.stack));
  expect(status, output).toBe(0);
  expect(stdout).toContain("load balancers: haproxy socat keepalived");
  lab.configure({
    cluster: { install: { ...install, ...parse(stdout).install, source: `http://${gateway}:${port()}` } },
  });
});

test("check reports a distribution package that a machine lacks and cannot install", async () => {
  await succeeds(lab, "check");
  // The machine could not install the package again, so hide its binary and dpkg's record instead of removing it.
  const records = "/var/lib/dpkg/status";
  await lab.on("cp-2", `mv /usr/sbin/keepalived /root; sed -i.complete '/^Package: keepalived$/,/^$/d' ${records}`);
  const { status, output } = await command(lab, "check");
  await lab.on("cp-2", `mv /root/keepalived /usr/sbin; mv ${records}.complete ${records}`);
  expect(status, output).toBe(1);
  expect(output).toMatch(/not installed on cp-2, and not available.*: keepalived/);
});

test("the bundle creates a cluster that runs the add-on's images and takes backups", async () => {
  expect(await lab.up()).toContain("pod traffic and cluster DNS work on 3 nodes");
  expect((await lab.get("daemonset/app")).status.numberReady).toBe(3);
  await succeeds(lab, "backup");
  await isHealthy(lab);
});
