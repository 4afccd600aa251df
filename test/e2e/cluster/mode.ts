import { expect, test } from "vitest";
import type { Lab } from "../../support/cluster/lab";

/** Tests changing `certificates.mode` on an existing cluster. */
export function refusesMode(lab: Lab, other: string): void {
  test(`rejects a change to certificate mode ${other} with the reason, and the API stays available`, async () => {
    const undo = lab.configure({ cluster: { certificates: { mode: other } } });
    const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
    undo();
    expect(status).not.toBe(0);
    // The new mode creates a new CA. Either a node or the load balancer rejects it first, each with its own error.
    expect(output).toMatch(/only a rotation can replace a CA/);
    expect(await lab.request("/api/v1/namespaces/kube-system", 5_000)).toBe(200);
    await lab.up();
  });
}
