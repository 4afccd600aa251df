import { afterAll, beforeAll, describe } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { isDoneOnce } from "./again";
import { balances } from "./balancer";
import { deployEcho, type EchoPod } from "./echo";
import { survives, survivesItsFirst } from "./failure";
import { grows } from "./growth";
import { isWhole } from "./kubernetes";
import { carriesPods } from "./network";
import { keepsSecrets } from "./secrets";
import { isSecure } from "./security";

/** The expectations that differ between stacks. */
export interface Expected {
  /** The number of SSH logins to each machine during the first update. */
  dials: Record<string, number>;
  /** The minimum number of private keys in the state. */
  keys: number;
  /** The control-plane nodes to kill and restart. Defaults to all. */
  victims?: string[];
  /** Whether to add two control-plane nodes and then remove two. Defaults to true. */
  grows?: boolean;
  /** Additional tests for this stack. They run after the first update. */
  besides?: (lab: Lab) => void;
}

/**
 * The tests for any stack with three control-plane nodes, stacked etcd and a load balancer. All tests share one
 * cluster, and run from least to most disruptive. Each group leaves the cluster healthy for the next group.
 */
export function aCluster(lab: Lab, expected: Expected): void {
  let pods: EchoPod[];
  let firstUp: string;

  beforeAll(async () => {
    await lab.begin();
    firstUp = await lab.up();
  });
  afterAll(() => lab.end());

  describe("health after creation", () => isWhole(lab));
  describe("no repeated work", () => isDoneOnce(lab, expected.dials));
  describe("secrets", () => keepsSecrets(lab, () => firstUp, expected.keys));
  describe("security defaults", () => isSecure(lab));
  if (expected.besides) describe("stack-specific behaviour", () => expected.besides?.(lab));
  describe("with pods", () => {
    beforeAll(async () => {
      pods = await deployEcho(lab);
    });
    describe("pod network", () => carriesPods(lab, () => pods));
    describe("load balancer", () => balances(lab, () => pods));
  });
  describe("node failures", () => {
    survives(lab, expected.victims ?? lab.controlPlanes);
    survivesItsFirst(lab);
  });
  if (expected.grows !== false) describe("scaling", () => grows(lab));
}
