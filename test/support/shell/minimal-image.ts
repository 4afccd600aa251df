import { Elsewhere } from "./elsewhere";

const binaries = "curl ip ss cmp openssl tar sysctl pkill nft iptables modprobe".split(" ");
/** The system tools that scripts recognize by a file. */
const files = { "ca-certificates": "/etc/ssl/certs/ca-certificates.crt", dbus: "/run/dbus/system_bus_socket" };

/** Bash code for a fake package manager. It installs every system tool. */
export const installTools = [
  ...binaries.map((name) => `[ -e $there/bin/${name} ] || install /dev/null $there/bin/${name}`),
  ...Object.values(files).map((path) => `install -D "$0" $there/root${path}`),
].join("\n");

/** A fake machine with apt that has every system tool except `missing`. It is not a container. */
export function minimalImage(missing: string[], programs: Record<string, string> = {}): Elsewhere {
  const tools = Object.fromEntries(binaries.map((name) => [name, ""]));
  const machine = new Elsewhere({ ...tools, "systemd-detect-virt": "exit 1", ...programs });
  machine.hide(missing);
  for (const [name, path] of Object.entries(files)) if (!missing.includes(name)) machine.write(path, "present\n");
  return machine;
}
