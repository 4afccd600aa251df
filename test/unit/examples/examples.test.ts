import { expect, test } from "vitest";
import { cloudController, controllerTag, diskDriver } from "../../../examples/aws-cloud-controller/charts";

test("the cloud controller manager tolerates uninitialized Nodes and does not configure routes", () => {
  const { values, ...chart } = cloudController("prod", controllerTag("1.37.2"));
  expect(chart).toMatchSnapshot();
  const { args, tolerations, image } = values;
  expect(image).toEqual({ tag: "v1.37.0" });
  expect(args).toContain("--cluster-name=prod");
  expect(args).toContain("--configure-cloud-routes=false");
  expect(tolerations.map(({ key }: { key: string }) => key)).toContain(
    "node.cloudprovider.kubernetes.io/uninitialized",
  );
});

test("the EBS CSI driver has a default StorageClass for encrypted volumes in the pod's zone", () => {
  const { values, ...chart } = diskDriver();
  expect(chart).toMatchSnapshot();
  const { storageClasses } = values;
  expect(storageClasses).toHaveLength(1);
  expect(storageClasses[0]).toMatchObject({
    annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
    parameters: { encrypted: "true" },
    volumeBindingMode: "WaitForFirstConsumer",
  });
});
