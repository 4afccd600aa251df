// `kubeadm-ha init --aws`: a stack that creates its machines on AWS.

import { ContainerdSource } from "../../components/host/options";
import { AwsScheme } from "../../components/machines/aws/network-options";
import { awsDefaults } from "../../components/machines/aws/options";
import { isIp, parseCidr } from "../../components/util/addresses";
import { visible } from "../../components/util/problems";
import { machineFlags } from "../lib/login/flags";
import { type Flags, mergeSettings, type Settings } from "../lib/new-stack/chosen-settings";
import type { StackConfig } from "../lib/new-stack/config";
import { chooseSharedSettings } from "../lib/new-stack/settings";
import { configProblems } from "../lib/new-stack/validate";
import { say } from "../lib/output";
import { askLine } from "../lib/prompt";

/** The size of `awsDefaults.instanceTypes`, with the memory in MiB. */
const instanceSize = { cpus: 2, memory: 8192 };

/** The regions in which an account may lack one of the zones a, b and c. */
const zoneLetters: Record<string, string> = { "ap-northeast-1": "acd", "ca-central-1": "abd" };

const example = "203.0.113.0/24, 198.51.100.7";

/** Validates the flags, and returns the settings that the user chose. */
export function readAwsSettings(region: string, flags: Flags): Settings {
  const allowed = ["kubernetes-version", "settings"];
  const unused = ["backup", ...Object.keys(machineFlags)].find((flag) => flag in flags && !allowed.includes(flag));
  if (unused !== undefined)
    throw new Error(`--${unused} cannot be combined with --aws, which creates new machines; remove one of them`);
  if (!/^[a-z]{2}(-[a-z]+)+-\d$/.test(region))
    throw new Error(`--aws "${visible(region)}" is not an AWS region; example: eu-central-1`);
  if (region === "us-west-1")
    throw new Error("--aws us-west-1 has two zones for an account, but a cluster needs three; choose us-west-2");
  const settings = mergeSettings(flags, {});
  // Report these errors before the user has answered any question.
  const problems = configProblems(chooseAwsConfig(region, ["203.0.113.0/24"], settings));
  if (problems.length > 0)
    throw new Error(`the stack would be invalid; nothing was written:\n- ${problems.join("\n- ")}`);
  return settings;
}

/** There is no default, because the only one that works for everybody is the whole internet. */
export async function askForClients(): Promise<string[]> {
  say("The Kubernetes API and the SSH bastion get public addresses. Include this computer and your CI below.");
  const answer = await askLine(`From which public addresses may they be reached (such as ${example})? `);
  const entries = answer.split(/[\s,]+/).filter((entry) => entry !== "");
  if (entries.length === 0)
    throw new Error(
      "no address was given, and nothing was written; expected: IPv4 addresses or CIDRs. In a script, pipe them " +
        "into the command: echo 203.0.113.0/24 | kubeadm-ha init --aws REGION",
    );
  const cidrs = [...new Set(entries.map(parseClient))];
  if (cidrs.includes("0.0.0.0/0")) say("warning: 0.0.0.0/0 opens the API and the bastion to the whole internet");
  return cidrs;
}

function parseClient(entry: string): string {
  const text = isIp(entry) ? `${entry}/32` : entry;
  const [address] = parseCidr(text) ?? [];
  if (address?.kind() !== "ipv4")
    throw new Error(
      `"${visible(entry)}" is neither an IPv4 address nor a CIDR without host bits; examples: ${example}; nothing was written`,
    );
  if (["private", "loopback", "linkLocal", "carrierGradeNat"].includes(address.range()))
    throw new Error(
      `${entry} is a private address, which AWS never sees as the source of a connection from the internet; ` +
        "expected: the public address of your network or VPN; nothing was written",
    );
  return text;
}

/** `given` has the user's own settings, which take precedence. */
export function chooseAwsConfig(region: string, clients: string[], given: Settings): StackConfig {
  const machines = {
    source: "aws",
    zones: [...(zoneLetters[region] ?? "abc")].map((letter) => `${region}${letter}`),
    // A later release may have different defaults.
    image: awsDefaults.image,
    networkLoadBalancer: { scheme: AwsScheme.InternetFacing },
    apiCidrs: [...clients],
    bastion: { allowedCidrs: [...clients] },
    controlPlanes: [{ name: "cp-1" }, { name: "cp-2" }, { name: "cp-3" }],
    workerPools: [{ name: "general", count: 2 }],
  };
  const cluster = chooseSharedSettings(given, { sizes: [instanceSize], containerd: ContainerdSource.Docker });
  return { "aws:region": region, machines, cluster };
}
