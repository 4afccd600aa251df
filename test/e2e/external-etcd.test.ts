import { afterAll, beforeAll, describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { isWhole } from "./cluster/kubernetes";
import { type Brought, hasOwnAuthorities, intermediates } from "./external-etcd/authorities";
import { hasEtcd, survivesWithout, tuned } from "./external-etcd/etcd";
import { replacesMachines } from "./external-etcd/losses";
import { hasWorkers } from "./external-etcd/workers";

// All tests share one cluster. They run from least to most disruptive, and each group leaves the cluster healthy.
// This suite only checks that the virtual IP moves when a load balancer is lost. external-etcd-members.test.ts tests it
// in detail.
describe("a cluster with an external etcd", () => {
  const lab = new Lab("external-etcd", "lab-external-etcd");
  let brought: Brought;

  beforeAll(async () => {
    await lab.begin();
    brought = await intermediates();
    lab.configure({ authorities: brought, cluster: { certificates: { validityDays: 90 }, etcd: tuned } });
    await lab.up();
  });
  afterAll(() => lab.end());

  describe("is healthy after its first up", () => isWhole(lab));
  describe("runs etcd on dedicated machines", () => hasEtcd(lab));
  describe("uses the user's intermediate CAs", () => hasOwnAuthorities(lab, () => brought, 90));
  describe("has workers", () => hasWorkers(lab));
  describe("survives the failure of etcd members", () => survivesWithout(lab));
  describe("replaces lost machines", () => replacesMachines(lab));
});
