import type { Command, Handler } from "../lib/command";
import { renderBash } from "./bash";
import type { completion } from "./command";
import { renderFish } from "./fish";
import { renderZsh } from "./zsh";

const renderers: Record<string, (root: Command) => string> = { bash: renderBash, zsh: renderZsh, fish: renderFish };

export function completionHandler(root: Command): Handler<typeof completion.flags> {
  return async (_, [shell]) => {
    process.stdout.write(renderers[shell](root));
    return 0;
  };
}
