import { join } from "node:path";
import { PolicyPack } from "@pulumi/policy";
import { policies } from "./policies";

/**
 * The entry point for `pulumi preview --policy-pack`, started through PulumiPolicy.yaml or
 * `pulumi-analyzer-kubeadm-ha`. The SDK reads the pack's version from the working directory, so change to the package
 * root first.
 */
process.chdir(join(__dirname, "../.."));
new PolicyPack("kubeadm-ha", { policies });
