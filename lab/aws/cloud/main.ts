// The emulated AWS of one stack. It starts moto, and applies each change to containers, firewall rules and load balancers.

import { execFileSync, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Balancers } from "./balancers";
import { renderFirewall } from "./firewall";
import { listImages } from "./images";
import { updateInstances } from "./instances";
import type { Cloud } from "./model";

async function main(folder: string, python: string, client: string): Promise<void> {
  const images = join(folder, "images.json");
  writeFileSync(images, JSON.stringify(listImages()));
  const env = { MOTO_AMIS_PATH: images, MOTO_IAM_LOAD_MANAGED_POLICIES: "true", AWS_EC2_METADATA_DISABLED: "true" };
  const moto = spawn(python, [join(__dirname, "api.py")], { env, stdio: ["pipe", "pipe", "inherit"] });
  const balancers = new Balancers(folder, client);
  let before: Cloud | undefined;
  for await (const line of createInterface({ input: moto.stdout })) {
    const cloud: Cloud = JSON.parse(line);
    writeFileSync(join(folder, "firewall.nft"), renderFirewall(cloud));
    execFileSync("nft", ["--file", join(folder, "firewall.nft")]);
    balancers.update(cloud);
    await updateInstances(before ?? cloud, cloud);
    before = cloud;
    writeFileSync(join(folder, "ready"), "");
    moto.stdin.write("\n");
  }
  throw new Error("moto has exited");
}

// moto and dnsmasq are in the same process group, and must not outlive a crash.
process.on("uncaughtException", (error) => {
  console.error(error);
  process.kill(-process.pid, "SIGKILL");
});
void main(process.argv[2], process.argv[3], process.argv[4]);
