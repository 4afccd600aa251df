import { describe, expect, test } from "vitest";
import { settle } from "../../../support/shell/membership";

describe("workers that are no longer listed", () => {
  const marked = (name: string) => [`annotate node ${name} --overwrite kubeadm-ha/leaving=true`, `cordon ${name}`];
  const evict = (name: string) => `create --raw /api/v1/namespaces/default/pods/on-${name}/eviction -f -`;
  const drain = (name: string) => [...marked(name), evict(name)];
  const gone = (name: string) => `delete node ${name} --ignore-not-found --wait=false`;

  test("are all cordoned first, and then drained and deleted one at a time", () => {
    const { status, changed } = settle({ workers: "w-1", inPools: "w-1 w-2 w-3" });
    expect({ status, changed }).toEqual({
      status: 0,
      changed: [...marked("w-2"), ...marked("w-3"), ...drain("w-2"), gone("w-2"), ...drain("w-3"), gone("w-3")],
    });
  });

  test("are removed even if no pool remains, and a cluster without workers is not changed", () => {
    expect(settle({ inPools: "w-1" }).changed).toEqual([...marked("w-1"), ...drain("w-1"), gone("w-1")]);
    expect(settle({}).changed).toEqual([]);
  });

  test("are deleted without waiting if they are not Ready, or fail during the drain", () => {
    const dead = 'case $words in "get node w-2 "*Ready*) echo Unknown; exit ;; esac';
    expect(settle({ inPools: "w-2", kubectl: dead })).toMatchObject({
      status: 0,
      changed: [...marked("w-2"), ...marked("w-2"), gone("w-2")],
      stderr: expect.stringMatching(/w-2 is not Ready.*pods are lost/),
    });
    const dying =
      "case $words in create*) touch $there/dead; exit 1 ;; *Ready*) [ ! -e $there/dead ] || { echo Unknown; exit; } ;; esac";
    expect(settle({ inPools: "w-2", kubectl: dying })).toMatchObject({
      status: 0,
      changed: [...marked("w-2"), ...drain("w-2"), gone("w-2")],
      stderr: expect.stringMatching(/w-2 is no longer Ready.*pods are lost/),
    });
  });

  test("are kept if a disruption budget blocks the drain, and the error lists the remaining pods", () => {
    const { status, stderr, changed } = settle({
      inPools: "w-2",
      kubectl: "case $words in create*) exit 1 ;; esac",
    });
    expect(status).toBe(1);
    expect(changed).not.toContain(gone("w-2"));
    expect(stderr).toMatch(/^error: waited .*pods remaining on w-2: default\/on-w-2$/m);
    expect(stderr).toMatch(/to do: .*'kubectl get poddisruptionbudgets --all-namespaces'/);
  });

  test.each([
    ["the list of Nodes", '"get nodes -o"*'],
    ["a Node's readiness", '"get node "*Ready*'],
  ])("are kept if the query for %s fails", (_, question) => {
    const { status, changed } = settle({
      inPools: "w-2",
      kubectl: `case $words in ${question}) echo "no answer" >&2; exit 1 ;; esac`,
      deadline: 2,
    });
    expect(status).toBe(1);
    expect(changed.filter((line) => /^(create|delete)/.test(line))).toEqual([]);
  });
});
