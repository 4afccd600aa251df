import type * as pulumi from "@pulumi/pulumi";
import type { EtcdOptions } from "./etcd-options";
import type { ComponentOptions, ControlPlaneOptions, Patch } from "./options";
import type { SecurityOptions } from "./security-options";

/** What API servers are secured with, once it is known. */
export type ResolvedSecurity = Omit<SecurityOptions, "oidc"> & {
  oidc?: pulumi.Unwrap<NonNullable<SecurityOptions["oidc"]>>;
};

/** A component's options with their inputs resolved. */
export type ResolvedComponent = pulumi.Unwrap<ComponentOptions>;

/** etcd's options with their inputs resolved. */
export type ResolvedEtcd = pulumi.Unwrap<EtcdOptions>;

/** A patch with its text resolved. */
export type ResolvedPatch = pulumi.Unwrap<Patch>;

/** The options that may contain inputs, resolved. */
export interface ResolvedInputs {
  extraSans?: string[];
  security?: ResolvedSecurity;
  apiServer?: ResolvedComponent;
  controllerManager?: ResolvedComponent;
  scheduler?: ResolvedComponent;
  etcd?: ResolvedEtcd;
  patches?: ResolvedPatch[];
}

/** The options whose flags, variables or texts may be secrets. */
export type SecretOption = "apiServer" | "controllerManager" | "scheduler" | "etcd" | "patches";

/** Options once it is known what they take from other resources. */
export type ResolvedOptions = Omit<ControlPlaneOptions, keyof ResolvedInputs> & ResolvedInputs;
