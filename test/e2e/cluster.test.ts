import { describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { savesEtcd } from "./cluster/backup";
import { changesSettings, refusesSettings } from "./cluster/settings";
import { aCluster } from "./cluster/suite";

describe("a cluster", () => {
  aCluster(new Lab("cluster"), {
    // The expected SSH logins per machine, one for each Command resource. Every node has five: prepare, software, join,
    // rollout and renewal. cp-1 has six more: init, pod network, allowlist, encryption keys, membership and network
    // check. lb-1 has two, which configure HAProxy and record the baseline.
    dials: { "cp-1": 12, "cp-2": 6, "cp-3": 6, "lb-1": 2 },
    keys: 9,
    // One node is enough here: kubeadm-certs.test.ts kills every control-plane node in turn, and a separate test in
    // this suite covers the loss of cp-1.
    victims: ["cp-2"],
    // kubeadm-certs.test.ts covers scaling, and resume.test.ts covers replacing a control-plane node.
    grows: false,
    besides: (lab) => {
      changesSettings(lab);
      refusesSettings(lab);
      savesEtcd(lab);
    },
  });
});
