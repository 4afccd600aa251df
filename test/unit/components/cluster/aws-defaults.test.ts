import { expect, test } from "vitest";
import { withAwsDefaults } from "../../../../components/cluster/aws-defaults";
import { controlPlanePatches } from "../../../../components/kubeadm/patches";

const onAws = (args, networkLoadBalancer = true) =>
  withAwsDefaults({ controlPlanes: [{ aws: { zone: "eu-west-1b", networkLoadBalancer } }], ...args });
const gracePeriod = (args) =>
  /terminationGracePeriodSeconds: (\d+)/.exec(JSON.stringify(controlPlanePatches(args, true)))?.[1];

test("an API server behind an NLB has a longer shutdown delay, which the kubelet does not cut short", () => {
  const args = onAws({ apiServer: { extraArgs: { v: "2" } } });
  expect([args.apiServer.extraArgs, gracePeriod(args)]).toEqual([{ "shutdown-delay-duration": "70s", v: "2" }, "90"]);
  expect(gracePeriod(onAws({ apiServer: { extraArgs: { "shutdown-delay-duration": "2m" } } }))).toBe("140");
  expect(gracePeriod(onAws({}, false))).toBeUndefined();
});

test.each([
  [{}, "eu-west-1"],
  [{ region: "us-east-2" }, "us-east-2"],
  [{ endpoint: "https://s3.example.com" }, undefined],
  [{ writeOnly: false }, undefined],
])("the region of write-only backups with %j is %s", (given, region) => {
  const copyTo = { url: "s3://backups", writeOnly: true, ...given };
  expect(onAws({ backup: { copyTo } }).backup.copyTo.region).toBe(region);
});
