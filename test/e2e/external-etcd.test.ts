import { afterAll, beforeAll, describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { isWhole } from "./cluster/kubernetes";
import { type Brought, hasOwnAuthorities, intermediates } from "./external-etcd/authorities";
import { hasEtcd, survivesWithout, tuned } from "./external-etcd/etcd";
import { replacesMachines } from "./external-etcd/losses";
import { hasWorkers } from "./external-etcd/workers";

// One cluster for all of it, from gentle to rough: each part leaves it whole for the next.
// external-etcd-members.test.ts has its load balancers' address at length; here it moves when one is lost.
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

  describe("is whole after its first up", () => isWhole(lab));
  describe("has an etcd of its own", () => hasEtcd(lab));
  describe("has authorities of its own", () => hasOwnAuthorities(lab, () => brought, 90));
  describe("has workers", () => hasWorkers(lab));
  describe("survives without some of its etcd", () => survivesWithout(lab));
  describe("replaces what is lost", () => replacesMachines(lab));
});
