// Runs the scripts' Go templates with the real kubectl, on objects in the real API server. kubectl prints nothing for a
// misspelled field, and the fake kubectl of the unit tests does not evaluate templates.

import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { toLibrary, toPath } from "../../tools/shell-lint/script";
import { readSources } from "../../tools/shell-lint/sources";
import { ApiServer } from "../support/cluster/api-server";
import { Elsewhere } from "../support/shell/elsewhere";
import { cases } from "./templates/cases";
import { createObjects } from "./templates/objects";

const sources = readSources();
const api = new ApiServer();
beforeAll(async () => {
  await api.start();
  await createObjects(api);
});
afterAll(() => api.stop());

/** A control-plane node whose kubectl copies the output of each template to the file `printed`. */
function createNode(programs = {}): Elsewhere {
  const real = `${api.kubectlPath} "$@" $limit --kubeconfig=${api.kubeconfig} --cache-dir=${api.directory}/cache`;
  const node = new Elsewhere({
    kubectl: `set -o pipefail; [[ $* != *--watch* ]] || limit=--request-timeout=3s
      if [[ $* == *go-template=* ]]; then ${real} | tee -a $there/printed; else ${real}; fi`,
    ...programs,
  });
  const certificate = readFileSync(api.certificate, "utf8");
  node.write("/etc/kubernetes/admin.conf", readFileSync(api.kubeconfig, "utf8"));
  node.write("/etc/kubernetes/pki/ca.crt", certificate);
  node.input("nodes", "cp-1\n");
  return node;
}

test("every template has a case", () => {
  const missing = Object.entries(sources).flatMap(([path, text]) => {
    // drain.test.ts runs these templates with the same binaries.
    if (/shell\/kube\/(volumes|workloads)\.sh$/.test(path)) return [];
    const commands = cases.filter(([script]) => toPath(script) === path).map(([, command]) => command);
    const functions = [...text.matchAll(/^(\w+)\(\) \{\n.*?^\}/gms)].filter(([code]) => code.includes("go-template="));
    const untested = functions.filter(([, name]) => !commands.some((command) => command.includes(name)));
    if (text.includes("go-template=") && commands.length === 0) return toLibrary(path);
    return untested.map(([, name]) => `${toLibrary(path)}: ${name}`);
  });
  expect(missing).toEqual([]);
});

test.each(cases)("%s: %s", (script, command, expected) => {
  // The fake curl reports that the local API server is ready.
  const node = createNode({ curl: "" });
  node.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "    - --advertise-address=127.0.0.1\n");
  node.input("software/way", "preinstalled\n");
  node.input(
    "hook.yaml",
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: b, annotations: {helm.sh/hook: pre-install}}}",
  );
  const { stderr } = node.runInside(`${script}.sh`, command);
  const printed = node
    .read("printed")
    .replaceAll(/[\da-f]{8}-[\da-f-]{27}/g, "UID")
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:]+Z/g, "TIME")
    .replaceAll(/LS0tLS1CRUdJT\S+/g, "REQUEST")
    .replaceAll(/eyJ\S+/g, "TOKEN");
  expect(printed, stderr).toBe(expected);
});

describe("the check before a phase of a CA rotation", () => {
  const [past, future] = ["2000-01-01T00:00:00Z", "2999-01-01T00:00:00Z"];

  /** `data` has the times from which pods trust both CAs, and from which the new key set signs. */
  async function check(phase: string, data: object, { annotations = {}, version = "1.37.2" } = {}) {
    const metadata = { name: "kubeadm-ha-key-sets", namespace: "kube-system", annotations };
    await api.create([{ apiVersion: "v1", kind: "ConfigMap", metadata, data }]);
    const { status, stderr } = createNode().step("rotation/check.sh", [phase, "new,old", version]);
    return { status, stderr, named: stderr.match(/(?<=^ {4})\S+$/gm) ?? [] };
  }

  test("refuses to start during an upgrade of a configured node", async () => {
    expect(await check("trust", {})).toMatchObject({ status: 0 });
    const { status, stderr } = await check("trust", {}, { version: "1.37.3" });
    expect([status, stderr]).toEqual([1, expect.stringContaining("the upgrade to 1.37.3 is unfinished on cp-1\n")]);
  });

  test("names the running pods and the foreign Nodes that trust only the old CA", async () => {
    expect(await check("switch", { trusted: past })).toMatchObject({ status: 0, named: [] });
    expect(await check("switch", { trusted: future })).toMatchObject({
      status: 1,
      named: ["default/trusting", "default/web", "kube-system/kube-proxy-a", "w-1"],
    });
  });

  test("names the Secrets with an old token, but not our own pods, before the old set is retired", async () => {
    expect(await check("retire", { switched: past })).toMatchObject({ status: 1, named: ["kube-system/old-token"] });
    const { named } = await check("retire", { switched: future });
    expect(named).toEqual(["default/trusting", "default/web", "kube-system/old-token", "w-1"]);
  });

  test("checks a cancellation only after the new set has signed", async () => {
    expect(await check("cancel", { trusted: future })).toMatchObject({ status: 0 });
    expect(await check("cancel", { switched: future })).toMatchObject({ status: 1 });
  });

  test("continues only if the user has accepted this value of keySets", async () => {
    const accepting = (value) => check("retire", { switched: future }, { annotations: { "kubeadm-ha/accept": value } });
    expect([(await accepting("old,new")).status, (await accepting("new,old")).status]).toEqual([1, 0]);
  });
});
