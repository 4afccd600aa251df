import { withAddonPaths } from "../../../stacks/program/addon-files";
import { checkConfig } from "../../../stacks/program/config";
import { type Target, targetOfConfig } from "../check/target";
import type { NewStack } from "./new-stack";
import { maskSecrets } from "./validate";

/** Validates a configuration that has not been written, and returns its machines for `check`. */
export function targetOfNewStack({ config, sshKeys, secrets }: Omit<NewStack, "name">): Target {
  const mask = (text: string): string => maskSecrets(text, config, secrets);
  // The conversion drops undefined values, as the YAML file does.
  const raw = withAddonPaths(JSON.parse(JSON.stringify({ ...config, ...sshKeys })), "stacks");
  try {
    return { ...targetOfConfig(checkConfig(raw)), mask };
  } catch (error) {
    throw new Error(mask((error as Error).message));
  }
}
