import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

const kubectl = `case $* in
  *" get pods "*) echo "pod/flannel-a1 Running $(cat $there/flannel)" ;;
  *" wait "*" node w-1") [ ! -f $there/node-down ] ;;
  *) exit 1 ;;
esac`;

test.each([
  ["ends", "flannel was broken before", "flannel False; start"],
  ["ends", "it is resumed, and flannel was broken before", "flannel False; start; start"],
  ["fails", "it breaks flannel", "flannel True; start; flannel False"],
  ["fails", "it is resumed after it broke flannel", "flannel True; start; flannel False; start"],
  ["fails", "the whole node was down", 'flannel False; : >"$there/node-down"; start'],
])("the rollout of a node %s if %s", (expected, _, story) => {
  const { stdout, stderr } = shell(
    `flannel() { echo "$1" >"$there/flannel"; }
     start() { broken_pods_excuse w-1 kube-flannel; rollback_keep "$there/config.yaml"; }
     ${story}
     if kube_pods_ready w-1 kube-flannel; then echo ends; else echo fails; fi`,
    { libraries: ["rollout/broken-pods"], programs: { kubectl } },
  );
  expect(stdout.trim().split("\n").at(-1), stderr).toBe(expected);
});
