import { afterAll, beforeAll, describe } from "vitest";
import { Lab } from "../support/cluster/lab";
import { deployEcho, type EchoPod } from "./cluster/echo";
import { survives } from "./cluster/failure";
import { carriesPods } from "./cluster/network";
import { shareAnAddress } from "./external-etcd/balancers";
import { changesEtcd } from "./external-etcd/etcd";
import { sparesWorkers } from "./external-etcd/workers";

// More tests of an external etcd. They are separate from external-etcd.test.ts because they are slow.
describe("a cluster with an external etcd (extended tests)", () => {
  const lab = new Lab("etcd-members", "lab-external-etcd");

  beforeAll(async () => {
    await lab.begin();
    await lab.up();
  });
  afterAll(() => lab.end());

  describe("does not apply a failed change to its workers", () => sparesWorkers(lab));
  describe("with pods", () => {
    let pods: EchoPod[];
    beforeAll(async () => {
      pods = await deployEcho(lab);
    });
    describe("has a working pod network", () => carriesPods(lab, () => pods));
    describe("has two load balancers that share a virtual IP", () => shareAnAddress(lab, () => pods));
  });
  describe("survives the failure of a control-plane node", () => survives(lab, ["cp-2"]));
  describe("adds and removes etcd members", () => changesEtcd(lab));
});
