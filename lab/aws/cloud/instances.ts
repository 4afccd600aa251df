import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { findDefaultUser } from "./images";
import type { Cloud, Instance } from "./model";

/** Acts only on changes, so a container that a test has killed stays down while EC2 still reports it as running. */
export async function updateInstances(before: Cloud, after: Cloud): Promise<void> {
  for (const old of before.instances)
    if (!after.instances.some(({ id }) => id === old.id)) await runEc2(["terminate", nameContainer(old)]);
  await assignNames(before, after);
  for (const instance of after.instances) {
    const { id, address, image, running, userData, volumes } = instance;
    const old = before.instances.find((each) => each.id === id);
    const container = nameContainer(instance);
    if (old === undefined) await runEc2(["create", container, id, address, findDefaultUser(image)], userData);
    if (running !== (old?.running ?? false)) await runEc2([running ? "start" : "stop", container]);
    for (const [volume, size] of Object.entries(volumes))
      if (!old?.volumes[volume]) await runEc2(["attach", container, volume, `${size}`]);
  }
  for (const volume of before.volumes) if (!after.volumes.includes(volume)) await runEc2(["delete-volume", volume]);
}

/** A container keeps its name if the Name tag changes, until a new instance needs that name. */
async function assignNames(before: Cloud, after: Cloud): Promise<void> {
  const names = new Map(before.instances.map(({ id, name }) => [id, name]));
  const needed = after.instances.filter(({ id }) => !names.has(id)).map(nameContainer);
  for (const instance of after.instances.filter(({ id }) => names.has(id))) {
    instance.name = `${names.get(instance.id)}`;
    const container = nameContainer(instance);
    if (!needed.includes(container)) continue;
    instance.name = "";
    await runEc2(["rename", container, nameContainer(instance)]);
  }
}

function nameContainer({ id, name }: Instance): string {
  const prefix = `${process.env.STACK}-`;
  return name.startsWith(prefix) ? name : `${prefix}${id}`;
}

async function runEc2(args: string[], input?: string): Promise<void> {
  console.log(new Date().toISOString(), ...args);
  const finished = promisify(execFile)(join(__dirname, "../ec2"), args, { timeout: 300_000 });
  finished.child.stdin?.end(input);
  await finished;
}
