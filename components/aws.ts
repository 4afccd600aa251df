/** The public API of `kubeadm-ha/aws`. It is a separate entry point, so that only its users load `@pulumi/aws`. */
import { refuseStaleBuild } from "./util/stale-build";

export { AwsMachines } from "./machines/aws/aws";
export * from "./machines/aws/options";

refuseStaleBuild();
