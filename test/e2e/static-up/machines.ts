import { dirname } from "node:path";
import { renderStep } from "../../../components/remote/render";
import { shellSources } from "../../../components/remote/sources";
import { labInstall, labOptions } from "../../../lab/machines/facts";
import type { Any, Lab } from "../../support/cluster/lab";
import { labEnvironment } from "../../support/place";
import { output } from "../../support/process";
import { newSshKey } from "../../support/ssh-key";

/** The SSH user on machines that do not allow root logins. */
export const admin = "admin";

/** Renames a control-plane node in the stack configuration. Call this before the machine is created. */
export function rename(lab: Lab, machine: string, name: string): void {
  lab.controlPlanes[lab.controlPlanes.indexOf(machine)] = name;
  const renamed = (each: Any) => (each.name === machine ? { ...each, name } : each);
  lab.configure({ machines: { controlPlanes: lab.configured.controlPlanes.map(renamed) } });
}

/**
 * Creates the stack's machines without Pulumi, and configures them as static machines. The machines in `administered`
 * reject root logins, and accept the user `admin` with sudo. `lab.end()` removes all of the machines. Returns a
 * function that creates one more machine.
 */
export async function provideMachines(
  lab: Lab,
  administered: string[],
  passphrase?: string,
): Promise<(machine: Any) => Promise<Any>> {
  // Create the stack first, because lab/pulumi refuses to create a stack whose containers already exist.
  await lab.pulumi("config");
  const { subnet, controlPlanes, loadBalancers = [] } = lab.configured;
  const env = await labEnvironment(lab.stack);
  const { engine, images, bundle } = lab.facts;
  const make = (words: string[], input: Record<string, string>) =>
    output(["bash", "-s", "--", words[0], "up", engine, lab.stack, ...words.slice(1)], {
      env,
      deadline: 200,
      input: renderStep({
        script: "lab/machines/container.sh",
        sources: shellSources("lab/machines/container.sh"),
        input,
        deadline: 180,
      }),
    });
  const client = newSshKey(passphrase);
  const provided = async ({ name, address, secondAddress, image = "debian-12" }: Any) => {
    const host = newSshKey();
    const input = { host_key: host.private, authorized_keys: client.public };
    const addresses = secondAddress ? `${address},${secondAddress}` : address;
    await make(["machine", name, addresses, images[image], dirname(bundle.path)], input);
    if (administered.includes(name)) await lab.on(name, handOver);
    const user = administered.includes(name) ? { user: admin } : {};
    return { name, address, ...(secondAddress && { secondAddress }), hostKey: host.public, ...user };
  };
  await make(["network", subnet], {});
  lab.configure({
    machines: {
      source: "static",
      subnet: undefined,
      controlPlanes: await Promise.all(controlPlanes.map(provided)),
      loadBalancers: await Promise.all(loadBalancers.map(provided)),
    },
    cluster: { install: labInstall(lab.facts), ...labOptions(lab.facts) },
    sshPrivateKey: client.private,
    ...(passphrase !== undefined && { sshPrivateKeyPassphrase: passphrase }),
  });
  return provided;
}

/** Authorizes a new SSH key for the existing login user on every machine. Returns the private key. */
export async function admit(lab: Lab): Promise<string> {
  const key = newSshKey();
  const add = `home=/home/${admin}; [ -e "$home" ] || home=/root; cat >>"$home/.ssh/authorized_keys"`;
  await Promise.all(lab.machines.map((machine) => lab.on(machine, add, { input: `\n${key.public}\n` })));
  return key.private;
}

/** Maps a name to an address in /etc/hosts on every machine, as a substitute for a DNS record. */
export async function resolve(lab: Lab, name: string, address: string): Promise<void> {
  const line = `sed '/ ${name}$/d' /etc/hosts >/tmp/hosts; echo "${address} ${name}" >>/tmp/hosts; cat /tmp/hosts >/etc/hosts`;
  await Promise.all(lab.machines.map((machine) => lab.on(machine, line)));
}

/** Moves root's authorized keys to a new user with sudo. */
const handOver = `
  useradd --create-home --shell /bin/bash ${admin}
  install -d -m 700 -o ${admin} /home/${admin}/.ssh
  install -m 600 -o ${admin} /root/.ssh/authorized_keys /home/${admin}/.ssh
  rm /root/.ssh/authorized_keys
  echo '${admin} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/${admin}`;
