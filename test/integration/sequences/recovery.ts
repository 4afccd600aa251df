import { checkInvariants } from "./invariants";
import type { Settings, World } from "./world";

/**
 * Returns the settings that a user applies after an update that did not finish. For a refusal, that is the list that
 * the error message names, or else the reverted edit. For any other failure, the manual says to run the update again.
 */
function chooseRemedy({ last, settings }: World): Settings {
  const named = /\.(keySets|keys): .*?(?:'pulumi up' with|keep) \[(.*?)\]/.exec(last.error);
  if (last.outcome !== "refused by the program" || named === null) return settings;
  return { ...settings, [named[1]]: named[2].split(", ") };
}

/** Ends the faults and applies the documented remedies. Then requires a finished update and an empty preview. */
export async function recover(world: World): Promise<void> {
  world.fault = undefined;
  for (let tries = 0; world.last.outcome !== "applied"; tries++) {
    if (tries === 3) throw new Error(`no documented remedy finishes the update: ${world.last.error}`);
    await world.update(chooseRemedy(world));
    await checkInvariants(world);
  }
  const changes = await world.preview();
  if (changes.length > 0) throw new Error(`expected an empty preview, but found: ${changes.join(", ")}`);
}
