import type { Architecture } from "../../machine-spec/architecture";
import type { AwsImage } from "./options";

/** How to find an AMI and log in to its instances. */
export interface ImageSource {
  /** The AWS account ID of the publisher. */
  owner: string;
  /** The AMI name pattern, with wildcards. */
  name: string;
  /** The image's default user, which has passwordless sudo. */
  user: string;
}

const canonical = "099720109477"; // https://documentation.ubuntu.com/aws/aws-how-to/instances/find-ubuntu-images/
const debian = "136693071363"; // https://wiki.debian.org/Cloud/AmazonEC2Image

export function imageSource(image: AwsImage, architecture: Architecture): ImageSource {
  const arch = architecture === "arm64" ? "arm64" : "amd64";
  switch (image) {
    case "ubuntu-24.04":
      return {
        owner: canonical,
        name: `ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-${arch}-server-*`,
        user: "ubuntu",
      };
    case "ubuntu-22.04":
      return { owner: canonical, name: `ubuntu/images/hvm-ssd/ubuntu-jammy-22.04-${arch}-server-*`, user: "ubuntu" };
    case "debian-13":
    case "debian-12":
      return { owner: debian, name: `${image}-${arch}-2*`, user: "admin" };
  }
}

/** The size of the images' root volumes in GiB. EC2 rejects a smaller root volume. */
export const imageSize = 8;

/** Whether a string has the format of an EC2 instance type. This does not check that the type exists. */
export function isInstanceType(text: string): boolean {
  return /^[a-z][a-z0-9-]*\d[a-z0-9-]*\.(nano|micro|small|medium|large|\d*xlarge|metal(-\d+xl)?)$/.test(text);
}

/** Only Nitro instances expose EBS volumes as NVMe devices that carry the volume ID, which etcd-volume.sh needs. */
export function isNitro(instanceType: string): boolean {
  return !/^(([tm]1|t2|m[234]|c[134]|r[34]|i2|d2|h1|x1e?|g[23]|g3s|p[23]|f1|cc2|cr1|hs1)\.|i3\.(?!metal))/.test(
    instanceType,
  );
}

/** Whether the instance type has the 2 CPUs and 1700 MB of memory that kubeadm's preflight checks require. */
export function isLargeEnough(instanceType: string): boolean {
  // Among the `medium` sizes, only the burstable (`t`) types have two CPUs.
  return !/\.(nano|micro)$/.test(instanceType) && !/^(?!t).*\.medium$/.test(instanceType);
}
