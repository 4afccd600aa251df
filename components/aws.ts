/** The public API of `kubeadm-ha/aws`. It is a separate entry point, so that only its users load `@pulumi/aws`. */
import { refuseStaleBuild } from "./util/stale-build";

export { AwsMachines } from "./machines/aws/aws";
export {
  type AwsBalancerOptions,
  type AwsBastionOptions,
  AwsNat,
  type AwsNetworkOptions,
  type AwsPodNetwork,
  AwsProtocol,
  AwsScheme,
} from "./machines/aws/network-options";
export {
  type AwsEtcdVolumeOptions,
  AwsImage,
  type AwsInstanceTypes,
  type AwsMachine,
  type AwsMachinesArgs,
  type AwsPolicyArns,
  type AwsRole,
  type AwsSecurityGroupIds,
  awsDefaults,
  type MadeMachines,
} from "./machines/aws/options";

refuseStaleBuild();
