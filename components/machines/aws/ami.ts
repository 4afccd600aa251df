import * as ec2 from "@pulumi/aws/ec2";
import * as pulumi from "@pulumi/pulumi";
import { architectureOf } from "../../machine-spec/architecture";
import { userError } from "../../util/errors";
import { imageSource } from "./images";
import type { AwsImage } from "./options";

interface AmiRequest {
  image: AwsImage;
  amiId?: string;
  instanceType: string;
}

/**
 * Returns the pinned AMI, or the newest AMI of `image`. A pinned AMI is checked here, because EC2 would reject it only
 * after a replacement has terminated the old instance. The lookup starts when `ready` resolves.
 */
export function findAmi(
  request: AmiRequest,
  ready: Promise<unknown>,
  opts: pulumi.InvokeOptions,
): pulumi.Output<string> {
  // `ready` must not be an argument of the lookup, because Pulumi logs a rejected argument as an error of its own.
  return pulumi.output(ready.then(() => true)).apply(() => lookUpAmi(request, opts));
}

function lookUpAmi({ image, amiId, instanceType }: AmiRequest, opts: pulumi.InvokeOptions): pulumi.Output<string> {
  const architecture = architectureOf(instanceType);
  if (amiId === undefined) {
    const { owner, name } = imageSource(image, architecture);
    const filters = [
      { name: "name", values: [name] },
      { name: "architecture", values: [architecture] },
      { name: "virtualization-type", values: ["hvm"] },
    ];
    return ec2.getAmiOutput({ mostRecent: true, owners: [owner], filters }, opts).id;
  }
  const filters = [{ name: "image-id", values: [amiId] }];
  return ec2.getAmiOutput({ filters, includeDeprecated: true }, opts).apply((ami) => {
    if (ami.architecture === architecture) return amiId;
    throw userError(
      `amiId "${amiId}" is for ${ami.architecture}, but ${instanceType} needs ${architecture}; change one of them`,
    );
  });
}
