// Finds the updates of control-plane nodes and etcd members that restart neither an API server nor etcd.

import { stepKinds } from "../../../components/remote/step-kinds";
import { parseRestartHashes } from "../../../components/rollout/restart-hashes";
import { fingerprint } from "../../../components/util/fingerprint";
import type { Restarts, Step } from "./step";
import { changedFiles, compareTrigger, position, triggerOf } from "./triggers";
import { compare, isObject } from "./values";

/** The steps have the same names in every role, so only their scripts tell them apart. */
const rollouts = [
  { script: stepKinds.updateControlPlane.script, tracker: "controlPlaneSettings" },
  { script: stepKinds.updateEtcd.script, tracker: "etcdSettings" },
];

/** `trackers` are the resources that track the shared settings of each role. Returns undefined for other steps. */
export function predictRestarts(step: Step, trackers: Step[]): Restarts | undefined {
  const rollout = rollouts.find(({ script }) => `${step.after?.inputs.create}`.includes(`# ${script} `));
  if (rollout === undefined) return undefined;
  const settings = trackers.find(({ kind }) => kind === rollout.tracker);
  const files = changedFiles(step.before, step.after);
  const hashes = [step.before, step.after].map((state) => triggerOf(state, position.files));
  const isKnown = files.length > 0 && hashes.every(isObject) && compareTrigger(step, position.machine) === "same";
  if (!isKnown || !wasCompleted(step, settings)) return "pods";
  const [before, after] = hashes as Record<string, unknown>[];
  if (Object.keys({ ...before, ...after }).some((file) => compare(before[file], after[file]) === "unknown"))
    return "pods";
  const all = files.map((file) => judgeFile(file, step));
  return all.includes("pods") ? "pods" : all.includes("kubelet") ? "kubelet" : "nothing";
}

/** If an update with other settings has begun since the step last succeeded, the machine may have some of them. */
function wasCompleted(step: Step, settings?: Step): boolean {
  const id = settings?.before?.id;
  if (id === undefined) return compareTrigger(step, position.settings) === "same";
  return triggerOf(step.before, position.settings) === fingerprint(id);
}

function judgeFile(file: string, { before, after }: Step): Restarts {
  if (file.startsWith("snapshots/")) return "nothing";
  if (file.startsWith("patches/kubeletconfiguration")) return "kubelet";
  const [former, present] = [before, after].map((state) => parseRestartHashes(state?.inputs.create));
  if (file !== "kubeadm.yaml" || former === undefined || former.pods !== present?.pods) return "pods";
  return former.kubelet === present.kubelet ? "nothing" : "kubelet";
}
