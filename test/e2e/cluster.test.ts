import { describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { savesEtcd } from "./cluster/backup";
import { changesSettings, refusesSettings } from "./cluster/settings";
import { aCluster } from "./cluster/suite";

describe("a cluster", () => {
  aCluster(new Lab("cluster"), {
    // Every node runs four steps: prepare, software, join and rollout. The first node also runs init, the network, the
    // allowlist, the encryption keys, the membership reconciliation and the network check. lb-1 configures HAProxy.
    dials: { "cp-1": 10, "cp-2": 4, "cp-3": 4, "lb-1": 1 },
    keys: 9,
    // kubeadm-certs.test.ts kills every control-plane node in turn. This suite also tests the loss of the first node.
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
