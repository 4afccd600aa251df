import { versionIn } from "../../components/util/versions";
import { runTool } from "./process";

/**
 * The first version with the resource option `hideDiffs`, which keeps scripts out of previews. `pulumi state taint`
 * needs 3.192.0. `requiredPulumiVersion` in Pulumi.yaml cannot enforce this, because Pulumi reads it only from 3.219.0.
 */
export const lowestVersion = "3.200.0";

let checked: Promise<void> | undefined;

/** Throws if the Pulumi CLI is too old. Only the first call starts Pulumi. */
export function requirePulumiVersion(): Promise<void> {
  checked ??= readVersion().then((found) => {
    if (found === undefined || found.localeCompare(lowestVersion, "en", { numeric: true }) >= 0) return;
    throw new Error(
      `Pulumi is version ${found}; expected: ${lowestVersion} or later; upgrade the Pulumi CLI ` +
        "(https://www.pulumi.com/docs/install/)",
    );
  });
  return checked;
}

/** Returns undefined for a development build, which has no version, and if Pulumi cannot be started. */
function readVersion(): Promise<string | undefined> {
  // Pulumi would otherwise wait for the result of its online update check.
  return runTool("pulumi", ["version"], { env: { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "true" } }).then(
    ({ stdout }) => versionIn(`${stdout}`),
    () => undefined,
  );
}
