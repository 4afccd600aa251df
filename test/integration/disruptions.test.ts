import { expect, onTestFinished, test } from "vitest";
import { newAuthority } from "../support/authority";
import { type Edit, Library, libraryMachine } from "../support/pulumi/library";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

// The preview's warnings for separate components. golden.test.ts and vms.test.ts cover those of a cluster.

test("each component names only its own machines, even if its name starts the name of a different component", async () => {
  const servers = new YesMachines();
  const library = await Library.begin();
  onTestFinished(() => {
    servers.stop();
    library.end();
  });
  const key = newSshKey();
  const all = [];
  for (let i = 0; i < 7; i++) all.push(libraryMachine(await servers.start(`m-${i}`, 170 + i), key.private));
  const shared = {
    controlPlanes: [{ name: "cp-1", address: "10.0.0.1" }],
    caCertificate: (await newAuthority()).certificate,
  };
  const program = (member, balancer): Edit => ({
    type: "ExternalEtcd",
    args: { machines: [all[0], all[1], member] },
    others: [
      { type: "LoadBalancers", name: "edge", args: { ...shared, machines: [all[3]] } },
      { type: "LoadBalancers", name: "edge-b", args: { ...shared, machines: [balancer] } },
    ],
  });
  const announced = async (edit) => [...new Set((await library.preview(edit)).match(/\S+ will be .*/g))].sort();
  await library.up(program(all[2], all[4]));
  expect(await announced(program(all[2], all[4]))).toEqual([]);
  expect(await announced(program(all[5], { ...all[6], name: "m-4" }))).toEqual([
    "m-2 will be removed from etcd and reset, because it is no longer in the configuration",
    "m-4 will be taken out of service and reset, because a new machine replaces it",
  ]);
});
