import { expect, test } from "vitest";
import { keySetProblems } from "../../../../../components/cluster/validation/key-sets";
import { argumentPaths } from "../../../../../components/cluster/validation/plan";

test.each([
  [[], {}, "certificates.keySets", "0 key sets"],
  [["a", "b", "c"], {}, "certificates.keySets", "3 key sets"],
  [["a", "a"], {}, "certificates.keySets[1]", '"a" is not a unique'],
  [["a,b"], {}, "certificates.keySets[0]", '"a,b"'],
  [["initial", "a"], { mode: "kubeadm" }, "certificates.keySets", "needs certificates.mode pulumi"],
  [["a"], { authorities: { etcd: {} } }, "authorities", "remove this key"],
  [["a"], { importedKeys: { serviceAccount: undefined } }, "importedKeys.serviceAccount", "remove this key"],
  [["a"], { importedKeys: { keySets: [{ name: "b" }] } }, "importedKeys.keySets[0].name", '"b" is not in'],
  [
    ["a"],
    { importedKeys: { keySets: [{ name: "a", etcd: { certificate: "x" } }] } },
    "importedKeys.keySets[0].etcd.certificate",
    "PEM",
  ],
])("refuses %j with %j", (keySets, { mode, ...more }, path, text) => {
  const plan = { etcd: [], options: { certificates: { keySets, mode }, ...more } };
  expect(keySetProblems(plan, argumentPaths)).toEqual([{ path, message: expect.stringContaining(text) }]);
});
