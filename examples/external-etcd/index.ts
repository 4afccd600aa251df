// Creates an external etcd cluster of 3, 5 or 7 members, for a Kubernetes cluster that you create with other tools. It
// exports the values for kubeadm's `etcd.external`: the endpoints and the contents of caFile, certFile and keyFile.
import * as pulumi from "@pulumi/pulumi";
import { ExternalEtcd, InstallMode, type StaticMachine, staticMachines } from "kubeadm-ha";

const config = new pulumi.Config();

const etcd = new ExternalEtcd("store", {
  machines: staticMachines(config.requireObject<StaticMachine[]>("machines"), {
    user: config.get("user"),
    privateKey: config.requireSecret("sshPrivateKey"),
  }),
  // Distribution packages are too old, so etcd is installed from a release archive.
  install: {
    mode: InstallMode.Packages,
    etcdArchive: config.require("etcdArchive"),
    etcdArchiveSha256: config.require("etcdArchiveSha256"),
  },
});

export const { endpoints, caCertificate, clientCertificate, clientKey } = etcd;
