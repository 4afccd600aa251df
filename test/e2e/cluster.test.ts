import { describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { savesEtcd } from "./cluster/backup";
import { refusesMode } from "./cluster/mode";
import { changesSettings, refusesSettings } from "./cluster/settings";
import { tellsStatus } from "./cluster/status";
import { aCluster } from "./cluster/suite";

describe("a cluster", () => {
  aCluster(new Lab("cluster"), {
    // The expected SSH logins per machine, one for the script archive and one for each step. Every node has nine steps:
    // prepare, software, join, scripts, rollout, renewal, protection, node name and recovery. cp-1 has seven more:
    // init, pod network, allowlist, encryption keys, membership, DNS and network check. lb-1 has three: HAProxy, the
    // baseline and protection.
    dials: { "cp-1": 18, "cp-2": 10, "cp-3": 10, "lb-1": 4 },
    keys: 9,
    // One node is enough here: kubeadm-certs.test.ts kills every control-plane node in turn, and a separate test in
    // this suite covers the loss of cp-1.
    victims: ["cp-2"],
    // kubeadm-certs.test.ts covers scaling, and resume.test.ts covers replacing a control-plane node.
    grows: false,
    besides: (lab) => {
      describe("kubeadm-ha status", () => tellsStatus(lab));
      // No other suite tests a change of certificates.mode from pulumi to kubeadm.
      refusesMode(lab, "kubeadm");
      changesSettings(lab);
      refusesSettings(lab);
      savesEtcd(lab);
    },
  });
});
