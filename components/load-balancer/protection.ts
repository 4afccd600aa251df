import * as pulumi from "@pulumi/pulumi";

/**
 * Carries the resource option `protect` for the resources in its `dependsOn`. Pulumi deletes this resource first, so a
 * destroy stops before it changes a machine. Protecting those resources themselves would also block the replacement of
 * a failed machine.
 */
export class Protection extends pulumi.ComponentResource {
  constructor(name: string, opts: pulumi.ComponentResourceOptions) {
    super("kubeadm-ha:index:Protection", `${name}-protection`, {}, opts);
    this.registerOutputs();
  }
}
