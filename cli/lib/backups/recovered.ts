// A cluster from `init --backup` has the keys of the original cluster, which may still run. It therefore copies its
// backups to a subfolder of the original destination, `recovered-TIME`.
import { expandTime } from "./stored";

export const withoutTrailingSlash = (url: string): string => url.replace(/\/+$/, "");

export function newRecoveredFolder(url: string): string {
  return `${withoutTrailingSlash(url)}/recovered-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "")}`;
}

/** Returns the original destination, and the time of the recovery in ISO 8601 format. Undefined for any other URL. */
export function parseRecoveredFolder(url: string): { original: string; time: string } | undefined {
  const [, original, time] = /^(.*)\/recovered-(\d{8}T\d{6}Z)\/*$/.exec(url) ?? [];
  return time === undefined ? undefined : { original, time: expandTime(time) };
}
