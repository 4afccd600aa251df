// Refuses a user's cloud-config if it would lock Pulumi out, or if cloud-init could not apply it. The messages quote no
// command and no password.

import { z } from "zod";
import { findAuthorizedKeyProblem } from "../../util/authorized-key";
import { isTree } from "../../util/yaml";
import { isRenderedLater, maskTemplate, readCloudConfig, templateHeader } from "./cloud-config";
import { findPyYamlProblem } from "./pyyaml";

type Keys = Record<string, unknown>;

/** The user that Pulumi logs in as. */
export interface Login {
  name: string;
  /** Whether the image defines the user. cloud-init then creates it only if `users` has the entry "default". */
  isFromImage: boolean;
}

export const cloudInitSchema = z.string({
  error: 'is not a string; write "cloudInit: |" in YAML, and indent the cloud-config below that line',
});

/** The machine's name and login depend on these keys. */
const reservedKeys = ["hostname", "preserve_hostname", "ssh_deletekeys", "ssh_keys", "user"];
const listKeys = ["bootcmd", "runcmd", "ssh_authorized_keys", "write_files"];
/** In minutes. */
const maxRebootDelay = 5;

/** Each problem continues a message that starts with the name of the setting. */
export function findCloudInitProblems(text: string, login: Login): string[] {
  if (text.includes("\0")) return ["contains zero bytes, as a UTF-16 file does; save the file as UTF-8"];
  if (hasWrongHeader(text))
    return ['is a Jinja template; start it with the two lines "## template: jinja" and "#cloud-config"'];
  const config = readCloudConfig(text);
  if ("problem" in config) return [config.problem];
  const { yaml, keys } = config;
  return [
    findPyYamlProblem(yaml ?? "") ?? [],
    checkKeys(keys),
    checkCommands(keys),
    checkUsers(keys, login),
    checkAuthorizedKeys(keys),
    checkPasswords(keys, login),
    checkPowerState(keys),
  ].flat();
}

/** cloud-init renders only a text that starts with the header, and ignores a result that does not name its type. */
function hasWrongHeader(text: string): boolean {
  if (templateHeader.test(text)) return !/^\s*##.*\s*#cloud-config\s/.test(maskTemplate(text));
  return /^## *template: *jinja/im.test(text) && maskTemplate(text) !== text;
}

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

function checkKeys(keys: Keys): string[] {
  const reserved = reservedKeys.filter((key) => key in keys);
  // A key whose entries are all commented out is null.
  const notLists = listKeys.filter((key) => !Array.isArray(keys[key] ?? []) && !isRenderedLater(keys[key]));
  return [
    ...(reserved.length > 0 ? [`sets ${reserved.join(", ")}, which kubeadm-ha manages; remove these keys`] : []),
    ...notLists.map((key) => `${key} is not a list; start each entry with a hyphen`),
  ];
}

/** One such entry makes cloud-init skip all commands of its list. */
function checkCommands(keys: Keys): string[] {
  return ["bootcmd", "runcmd"].flatMap((key) =>
    listOf(keys[key]).flatMap((command, i) => {
      if ([command].flat().some(isTree))
        return `${key}[${i}] is read as a map, because it contains ": " or braces; put that text in quotes`;
      if (typeof command === "boolean" || typeof command === "number")
        return `${key}[${i}] is read as a ${typeof command}; put the command in quotes`;
      return [];
    }),
  );
}

function checkUsers(keys: Keys, { isFromImage }: Login): string[] {
  const hasDefault = [keys.users].flat().some((entry) => entry === "default" || isRenderedLater(entry));
  return isFromImage && "users" in keys && !hasDefault
    ? ['users omits the user that Pulumi logs in as; add the entry "default"']
    : [];
}

function checkAuthorizedKeys(keys: Keys): string[] {
  const check = (owner: unknown, prefix: string): string[] =>
    listOf(isTree(owner) && owner.ssh_authorized_keys).flatMap((entry, i) => {
      // cloud-init writes an entry to authorized_keys as it is, even if it has several lines.
      const lines = `${entry ?? ""}`.split("\n").filter((line) => /^\s*[^\s#]/.test(line) && !isRenderedLater(line));
      const problem = lines.map(findAuthorizedKeyProblem).find(Boolean);
      return problem ? `${prefix}ssh_authorized_keys[${i}] ${problem}` : [];
    });
  return [...check(keys, ""), ...listOf(keys.users).flatMap((user, i) => check(user, `users[${i}].`))];
}

/** sshd runs no command for a user whose password has expired, and sudo fails if root's password has expired. */
function checkPasswords({ password, chpasswd }: Keys, login: Login): string[] {
  const { expire = true, list, users } = isTree(chpasswd) ? chpasswd : ({} as Keys);
  if (!/^(true|yes|on|1)$/i.test(`${expire}`)) return [];
  const lines = typeof list === "string" ? list.split("\n") : listOf(list);
  const named = [
    ...lines.map((line) => `${line}`.split(":")[0]),
    ...listOf(users).map((user) => (isTree(user) ? user.name : undefined)),
  ];
  const changed = named.length === 0 && password ? [login.name] : named;
  return [login.name, "root"]
    .filter((name) => changed.includes(name))
    .map((name) => `sets an expired password for ${name}, which would lock Pulumi out; set chpasswd.expire to false`);
}

function checkPowerState({ power_state: state }: Keys): string[] {
  if (!isTree(state) || /^(false|no|off)$/i.test(`${state.condition}`)) return [];
  if (state.mode === "poweroff" || state.mode === "halt")
    return [`power_state.mode is ${state.mode}, so the machine could not join; use reboot, or remove power_state`];
  return Number(state.delay) > maxRebootDelay
    ? [`power_state.delay is ${state.delay} minutes, but the machine joins only after its reboot; use "now"`]
    : [];
}
