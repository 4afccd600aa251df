import { afterAll, beforeAll, expect, test } from "vitest";
import { newAuthority } from "../support/authority";
import { command, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { hasVoters } from "./cluster/members";
import { holds, interrupted, shows } from "./interruptions/interrupt";
import { Belongings } from "./interruptions/settled";
import { listsOf } from "./membership/lists";
import { isSignedBy, leak, phases, setKeySets } from "./rotation/checks";

// Rotates three machines with a virtual IP to the user's own intermediate CA, with a fault in each phase.

const lab = new Lab("rotation-faults", "lab-three");
const { refused } = listsOf(lab);
const belongings = new Belongings();
let oldCredentialsWork: (works: boolean) => Promise<void>;

beforeAll(async () => {
  await lab.begin();
  const controlPlanes = lab.configured.controlPlanes.map((machine) => ({ ...machine, image: "debian-13" }));
  lab.configure({ machines: { controlPlanes } });
  await lab.up();
  await belongings.add(lab);
  oldCredentialsWork = await leak(lab);
  const issuer = await newAuthority({ name: "CN=root", days: 800 });
  const cluster = await newAuthority({ name: "CN=own-next", days: 800, issuer });
  lab.configure({ importedKeys: { keySets: [{ name: "next", cluster }] } });
});
afterAll(() => lab.end());

test("a node whose component fails in phase 1 gets its previous keys back", async () => {
  const files = () => lab.on("cp-1", "cd /etc/kubernetes; find pki manifests *.conf -type f | sort | xargs sha256sum");
  const before = await files();
  setKeySets(lab, phases[0]);
  const undo = lab.configure({ cluster: { scheduler: { extraArgs: { config: "/missing" } } } });
  expect(await refused()).toContain("cp-1 was rolled back");
  undo();
  expect(await files()).toBe(before);
});

test("phase 1 resumes after Pulumi is killed, and phase 2 cannot start before that", async () => {
  await interrupted(lab, [], shows(/restarting the control plane on cp-2/), (up) => up.crash());
  expect((await command(lab, "certs")).output).toMatch(/phase 1 of 3.*unfinished/);
  const undo = setKeySets(lab, phases[1]);
  expect(await refused()).toContain("has not reached every machine");
  undo();
  await lab.up();
  await isHealthy(lab);
});

test("a renewal keeps both CAs in the kubeconfigs", async () => {
  await succeeds(lab, "certs", "renew");
  const count = "sed -n 's/.*authority-data: //p' /etc/kubernetes/admin.conf | base64 -d | grep -c BEGIN";
  expect(await lab.on("cp-1", count)).toBe("2\n");
});

test("phase 2 resumes after a power failure while a node replaces its keys", async () => {
  setKeySets(lab, phases[1]);
  // This kubeadm stops after the first certificate, so that the failure always finds a mixture of both sets.
  const wrapper = `#!/bin/sh\n[ "$3" != apiserver-kubelet-client ] || { rm "$0"; touch /run/halfway; exec tail -f /dev/null; }
    exec ${(await lab.on("cp-2", "command -v kubeadm")).trim()} "$@"\n`;
  await lab.on("cp-2", "install /dev/stdin /usr/local/sbin/kubeadm", { input: wrapper });
  const { status } = await interrupted(lab, [], holds("cp-2", "test -e /run/halfway"), () => lab.kill("cp-2"));
  expect(status).not.toBe(0);
  await lab.engine("container", "start", lab.container("cp-2"));
  await lab.up();
  await isSignedBy(lab, "next");
});

test("reverting the edit reverts phase 2", async () => {
  setKeySets(lab, phases[0]);
  await lab.up();
  await isSignedBy(lab, "initial");
  await isHealthy(lab);
});

test("a node that is lost halfway through phase 2 is replaced", async () => {
  setKeySets(lab, phases[1]);
  const { status } = await interrupted(lab, [], shows(/comparing cp-2 with/), () => lab.lose("cp-2"));
  expect(status).not.toBe(0);
  const [first, , third] = lab.configured.controlPlanes;
  lab.configure({ machines: { controlPlanes: [first, lab.another("cp-4", 14), third] } });
  lab.controlPlanes[1] = "cp-4";
  await lab.up();
  await hasVoters(lab, lab.controlPlanes);
  await isSignedBy(lab, "next");
  await oldCredentialsWork(true);
});

test("phase 3 resumes after interruptions of the kubelets and of the last step", async () => {
  setKeySets(lab, phases[2]);
  for (const moment of [/updating the credentials on cp-4/, /restarting the system pods/])
    await interrupted(lab, [], shows(moment), (up) => up.crash());
  await lab.up();
  await oldCredentialsWork(false);
  await belongings.areThere(lab);
  await isHealthy(lab);
  await lab.up("--expect-no-changes");
});
