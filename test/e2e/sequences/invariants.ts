// What must hold after every command. World.attemptWith checks the fifth invariant: a refusal changes no machine.
import { expect } from "vitest";
import { poll } from "../../support/process";
import { readEncryptionKeys, readKeysInUse, readPrivateKeys } from "./keys";
import type { World } from "./world";

/** The connected machines that hold the virtual IP, including removed machines. */
export async function readHolders(world: World): Promise<string[]> {
  const machines = world.running.filter((name) => world.faults.get(name) !== "link-down");
  const show = `ip -o address show to ${world.site.local("192.0.2.10")}`;
  const shown = await Promise.all(machines.map((name) => world.lab.on(name, show)));
  return machines.filter((_, i) => shown[i] !== "");
}

async function writesSurvive(world: World): Promise<void> {
  const servers = world.working.map((name) => world.address(name));
  await world.writes.add(servers);
  for (const host of servers) await poll(`${host} to have every write`, 90, () => world.writes.expectReadable(host));
}

/** An API server caches Secrets and keeps a removed key for up to a minute, so a read alone would miss a lost key. */
async function secretsHaveTheirKeys({ lab, working }: World): Promise<void> {
  for (const node of working) {
    const names = (await readEncryptionKeys(lab, node)).map((key) => key.split(" ")[0]);
    const inUse = await poll(`etcd on ${node}`, 60, () => readKeysInUse(lab, node));
    const missing = inUse.filter((name) => !names.includes(name));
    expect(missing, `the keys that Secrets use, and ${node} does not have`).toEqual([]);
  }
}

async function thereIsOneCluster(world: World): Promise<void> {
  const { lab } = world;
  const ids = new Set<string>();
  for (const node of world.running.filter((name) => name.startsWith("cp-"))) {
    const readId = async () => {
      await lab.on(node, "curl -ksf -m 2 https://127.0.0.1:6443/readyz");
      ids.add((await lab.etcd(node, "member", "list")).header.cluster_id);
    };
    await readId().catch(() => {}); // only ready API servers count
  }
  expect(ids.size, "the number of etcd clusters behind ready API servers").toBeLessThanOrEqual(1);
  await poll("at most one holder of the virtual IP", 15, async () => {
    const holders = await readHolders(world);
    expect(holders.length, `${holders}`).toBeLessThanOrEqual(1);
  });
}

async function revokedCredentialsFail(world: World): Promise<void> {
  const server = `--server=https://${world.address(world.working[0])}:6443`;
  for (const { name, file } of world.credentials.filter(({ revoked }) => revoked)) {
    const request = world.lab.kubectl([`--kubeconfig=${file}`, server, "get", "pods"]);
    // After a CA rotation, the client does not trust the server.
    await expect(request, `the revoked kubeconfig of ${name}`).rejects.toThrow(/Forbidden|Unauthorized|x509/);
  }
}

async function noKeySurvivesRotation(world: World): Promise<void> {
  const { exposedKeys, lab } = world;
  if (exposedKeys === undefined || !world.healthy || world.cluster.certificates?.keySets?.length !== 1) return;
  const keys = [...(await readPrivateKeys(lab, world.listed))];
  const surviving = keys.filter(([key]) => exposedKeys.has(key)).map(([, place]) => place);
  // If the CA is the same, the rotation was reverted.
  if (!surviving.some((place) => place.startsWith("/etc/kubernetes/pki/ca.key")))
    expect(surviving, "the private keys from before the rotation").toEqual([]);
  world.exposedKeys = undefined;
}

export async function checkInvariants(world: World): Promise<void> {
  await thereIsOneCluster(world);
  if (world.etcdDamaged) return;
  await writesSurvive(world);
  await secretsHaveTheirKeys(world);
  await revokedCredentialsFail(world);
  await noKeySurvivesRotation(world);
}
