import { expect } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { poll, Running } from "../../support/process";
import { type EchoPod, echoNamespace } from "./echo";

/** Starts a kubectl watch on ConfigMaps through the load balancer, and waits for its initial list. */
export async function beginWatch(lab: Lab): Promise<Running> {
  const list = ["get", "configmaps", "--output=name"];
  const existing = await lab.kubectl(list);
  expect(existing).toContain("kube-root-ca.crt");
  const watch = new Running(lab.kubectlCommand([...list, "--watch"]), { deadline: STREAM });
  await poll("the watch to start", 20, () => expect(watch.output).toBe(existing));
  return watch;
}

/** Seconds until a kubectl watch or log stream is killed. This is longer than the timeout of `pulumi up`. */
const STREAM = 1500;

/**
 * Asserts that a watch and `kubectl logs --follow` stay connected while `action` runs. They must print nothing during
 * the action, because repeated output would indicate a reconnect. Afterwards, they must print new events.
 */
export async function streamsLiveThrough(lab: Lab, pod: EchoPod, action: () => Promise<void>): Promise<void> {
  const log = ["-n", echoNamespace, "logs", pod.name];
  // kubectl prints the existing log line by line. Wait for all of it, or a late line would look like new output.
  const existingLog = await lab.kubectl(log);
  expect(existingLog).toContain("listens");
  const watch = await beginWatch(lab);
  const logs = new Running(lab.kubectlCommand([...log, "--follow"]), { deadline: STREAM });
  try {
    await poll("the log stream to start", 20, () => expect(logs.output).toBe(existingLog));
    const before = { watch: watch.output, logs: logs.output };
    await action();
    expect({ watch: watch.output, logs: logs.output }).toEqual(before);
    const news = `news-${Date.now()}`;
    await lab.kubectl(["create", "configmap", news]);
    await lab.on(pod.node, `cat </dev/tcp/${pod.address}/8080`);
    await poll("new output from the watch and the log stream", 20, () => {
      expect(watch.output.slice(before.watch.length)).toContain(`configmap/${news}`);
      expect(logs.output.slice(before.logs.length)).toContain(`${pod.node} was asked`);
    });
    expect([watch.over, logs.over]).toEqual([false, false]);
  } finally {
    watch.crash();
    logs.crash();
  }
}
