import { describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { savesEtcd } from "./cluster/backup";
import { changesSettings, refusesSettings } from "./cluster/settings";
import { aCluster } from "./cluster/suite";

describe("a cluster", () => {
  aCluster(new Lab("cluster"), {
    // Prepare, software, join and roll-out on each; on the first besides: init, the network, who is admitted, the keys
    // of Secrets, the settled roster and the network check; HAProxy on the load balancer.
    dials: { "cp-1": 10, "cp-2": 4, "cp-3": 4, "lb-1": 1 },
    keys: 9,
    // kubeadm-certs.test.ts has each of them killed, and here the first is lost besides.
    victims: ["cp-2"],
    // So does that one; resume.test.ts has a control plane come for another.
    grows: false,
    besides: (lab) => {
      changesSettings(lab);
      refusesSettings(lab);
      savesEtcd(lab);
    },
  });
});
