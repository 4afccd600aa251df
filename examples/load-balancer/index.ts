// Installs HAProxy in front of control-plane nodes that you create with other tools. It runs on one machine, or on two
// that share a virtual IP, and checks /readyz on each API server. Use the exported endpoint for `kubeadm init` and for
// clients.
import * as pulumi from "@pulumi/pulumi";
import { type ApiServerArgs, LoadBalancers, type StaticMachine, staticMachines } from "kubeadm-ha";

const config = new pulumi.Config();

const balancers = new LoadBalancers("api", {
  machines: staticMachines(config.requireObject<StaticMachine[]>("machines"), {
    user: config.get("user"),
    privateKey: config.requireSecret("sshPrivateKey"),
  }),
  virtualAddress: config.get("virtualAddress"),
  controlPlanes: config.requireObject<ApiServerArgs[]>("controlPlanes"),
  caCertificate: config.require("caCertificate"),
});

export const endpoint = balancers.endpoint;
