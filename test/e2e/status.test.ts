import { afterAll, beforeAll, describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { refusesMode } from "./cluster/mode";
import { tellsStatus } from "./cluster/status";

describe("kubeadm-ha status", () => {
  const lab = new Lab("status");
  beforeAll(async () => {
    await lab.begin();
    await lab.up();
  });
  afterAll(() => lab.end());
  tellsStatus(lab);
  // No other suite tests a change of certificates.mode from pulumi to kubeadm.
  refusesMode(lab, "kubeadm");
});
