import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";
import { shortTee } from "../../../support/shell/short-tee";

/** A fake kubectl that serves each add-on's inventory from the files NAME.current and NAME.prunable. */
const kubectl = `case "$*" in
  *"get configmaps"*) printf 'configmap/kubeadm-ha-addon-%s\\n' kept old ;;
  *"get configmap"*) [[ $* =~ addon-([a-z]+).*data.([a-z]+) ]]; cat $there/\${BASH_REMATCH[1]}.\${BASH_REMATCH[2]} || true ;;
  *"get CustomResourceDefinition"*) [[ $* =~ /([a-z]+)s\\.example ]]; echo "\${BASH_REMATCH[1]^}.example.com" ;;
  *" delete "*" -- "*) echo "\${*: -2}" >>$there/deleted ;;
esac 2>/dev/null`;

const prune = (files, listed = "kept", programs = {}) =>
  runStep("addons/prune.sh", { input: { listed }, files, programs: { kubectl, ...programs } });

test("keeps the namespaces and CRDs that other add-ons need, and deletes custom resources before their controller", () => {
  const old = [
    ...["shared", "own", "kube-system"].map((name) => `Namespace ${name}`),
    "CustomResourceDefinition.apiextensions.k8s.io widgets.example.com",
    ...["Widget.example.com moved shared", "Widget.example.com old own", "Deployment.apps operator own", ""],
  ];
  const { status, read } = prune({
    "kept.current": "Widget.example.com moved shared\n",
    "old.prunable": old.join("\n"),
  });
  expect([status, read("deleted")]).toEqual([0, "Widget.example.com old\nDeployment.apps operator\nNamespace own\n"]);
});

test("deletes a CRD whose group other add-ons still use, and names the CRD that stays", () => {
  const crds = ["widgets", "gadgets"].map(
    (name) => `CustomResourceDefinition.apiextensions.k8s.io ${name}.example.com\n`,
  );
  const { stdout, read } = prune({ "kept.current": "Widget.example.com one a\n", "old.prunable": crds.join("") });
  expect(read("deleted")).toBe(crds[1]);
  expect(stdout).toMatch(/warning: .*widgets.example.com was not pruned/);
});

test("deletes nothing if the objects of a configured add-on are unknown", () => {
  const { status, stderr, read } = prune({ "old.prunable": "Namespace own\n" }, "kept\nlost");
  expect([status, read("deleted")]).toEqual([1, ""]);
  expect(stderr).toContain("no record of the add-on lost");
});

test("keeps every object that an add-on still has, even if tee stops early", () => {
  const files = { "kept.current": "Secret a own\nSecret b own\n", "old.prunable": "Secret b own\nSecret c own\n" };
  const { status, read } = prune(files, "kept", shortTee);
  expect([status, read("deleted")]).toEqual([0, "Secret c\n"]);
});
