import { join } from "node:path";
import { expect } from "vitest";
import type { Lab } from "../support/cluster/lab";
import { output } from "../support/process";
import { followsReadme } from "./readme/suite";

/** Replaces GNU's coreutils and sudo with the Rust implementations, which Ubuntu 26.04 ships. */
async function prepare(lab: Lab, machine: string, proxy: string): Promise<void> {
  const coreutils = await output([join(__dirname, "readme/rust-coreutils.sh")], { deadline: 1200 });
  await lab.engine("cp", coreutils.trim(), `${lab.container(machine)}:/usr/bin/coreutils`);
  await lab.on(
    machine,
    `export http_proxy=${proxy}; apt-get -q update; apt-get -qy --no-install-recommends install sudo-rs
     rm -r /var/lib/apt/lists/*
     ln -sf sudo-rs /usr/bin/sudo
     for tool in $(dpkg -L coreutils | sed -n 's|^/usr/bin/||p' | grep -xFf <(coreutils --list)); do
       coreutils ln -f /usr/bin/coreutils "/usr/bin/$tool"
     done`,
    { deadline: 300 },
  );
  expect(await lab.on(machine, "date --version; sudo --version 2>&1")).toMatch(/uutils.* 0\.8\..*sudo-rs/s);
}

followsReadme("readme-rust", { login: "agent", prepare });
