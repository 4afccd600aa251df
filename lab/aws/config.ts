// The stack configuration of an emulated AWS stack. As a program, this adds the lab's settings to the given copy of it.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { withDefaults } from "../../stacks/program/defaults";
import { labInstall, labOptions, readLabFacts } from "../machines/facts";

/** The key `lab:aws`, in seconds. */
export interface Delays {
  /** From the registration of a target to its first health check. */
  registrationDelay: number;
  /** From a change of a target's health to its effect on new connections. */
  propagationDelay: number;
}

/** Reads the copy that lab/pulumi wrote last, which unlike the original is never half edited. */
export function readDelays(folder: string): Delays {
  const { config } = parse(readFileSync(join(folder, `../../config/Pulumi.${process.env.STACK}.yaml`), "utf8"));
  return { registrationDelay: 0, propagationDelay: 0, ...config["lab:aws"] };
}

function addLabSettings(file: string): void {
  const stack = parse(readFileSync(file, "utf8"));
  const facts = readLabFacts();
  const key = "kubeadm-ha:cluster";
  stack.config[key] = withDefaults(stack.config[key] ?? {}, { ...labOptions(facts), install: labInstall(facts) });
  writeFileSync(file, stringify(stack));
}

if (require.main === module) addLabSettings(process.argv[2]);
