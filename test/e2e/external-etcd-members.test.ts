import { afterAll, beforeAll, describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { deployEcho, type EchoPod } from "./cluster/echo";
import { survives } from "./cluster/failure";
import { carriesPods } from "./cluster/network";
import { shareAnAddress } from "./external-etcd/balancers";
import { changesEtcd } from "./external-etcd/etcd";
import { sparesWorkers } from "./external-etcd/workers";

// What external-etcd.test.ts has no time for.
describe("a cluster with an external etcd, at length", () => {
  const lab = new Lab("etcd-members", "lab-external-etcd");

  beforeAll(async () => {
    await lab.begin();
    await lab.up();
  });
  afterAll(() => lab.end());

  describe("spares its workers", () => sparesWorkers(lab));
  describe("with pods", () => {
    let pods: EchoPod[];
    beforeAll(async () => {
      pods = await deployEcho(lab);
    });
    describe("has a network", () => carriesPods(lab, () => pods));
    describe("has two load balancers that share an address", () => shareAnAddress(lab, () => pods));
  });
  describe("survives without a control plane", () => survives(lab, ["cp-2"]));
  describe("has other members", () => changesEtcd(lab));
});
