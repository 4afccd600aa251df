import { expect, test } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { askMeanwhile } from "../../support/cluster/probe";
import { output, poll, type Running } from "../../support/process";
import type { EchoPod } from "../cluster/echo";
import { journal } from "../cluster/journal";
import { beginWatch, streamsLiveThrough } from "../cluster/streams";

const file = "/etc/keepalived/keepalived.conf";

/** Tests two load balancers that share a virtual IP, and leaves both running. `pods` returns the echo server pods. */
export function shareAnAddress(lab: Lab, pods: () => EchoPod[]): void {
  let first: string;
  let watch: Running;

  test("exactly one load balancer holds the virtual IP, and both listen on the API port", async () => {
    expect(await holders(lab)).toHaveLength(1);
    for (const name of lab.loadBalancers) {
      expect(await lab.on(name, "systemctl is-active keepalived")).toBe("active\n");
      expect(await lab.on(name, "ss -Hltn 'sport = :6443'")).toContain(":6443");
    }
  });

  test("reloading both load balancers keeps streams open and does not move the virtual IP", async () => {
    const before = await holders(lab);
    await streamsLiveThrough(lab, pods()[0], async () => {
      const replace: string[] = [];
      const journals: (() => Promise<string>)[] = [];
      for (const name of lab.loadBalancers) {
        await lab.on(name, `echo '# somebody was here' | tee -a /etc/haproxy/haproxy.cfg >>${file}`);
        replace.push("--replace", await lab.urn(`${name}-configure`));
        for (const service of ["haproxy", "keepalived"]) journals.push(await journal(lab, name, service));
      }
      await lab.up(...replace);
      for (const since of journals) expect(await since()).toMatch(/Reloaded (haproxy|keepalived)/);
      expect(await holders(lab)).toEqual(before);
    });
  });

  test("the virtual IP fails over within 3 s when the active load balancer is killed", async () => {
    [first] = await holders(lab);
    watch = await beginWatch(lab);
    const { gap } = await askMeanwhile(lab, async () => {
      await lab.kill(first);
    });
    expect(gap).toBeLessThanOrEqual(3);
    const others = lab.loadBalancers.filter((name) => name !== first);
    expect(await holders(lab, others)).toEqual(others);
  });

  test("the restarted load balancer becomes the standby, and the virtual IP does not move back", async () => {
    const { gap } = await askMeanwhile(lab, async () => {
      await lab.engine("container", "start", lab.container(first));
      await poll(`${first} to become the standby`, 60, async () => {
        const log = await lab.on(first, "journalctl --boot --unit=keepalived --output=cat");
        expect(log).toContain("Entering BACKUP STATE");
        expect(log).toContain("Changing effective priority from 100 to 150");
      });
    });
    expect(gap).toBeLessThanOrEqual(3);
    expect(await holders(lab)).toEqual(lab.loadBalancers.filter((name) => name !== first));
  });

  test("an idle watch through the killed load balancer ends within a minute", async () => {
    await poll("kubectl to detect the broken connection", 60, () => expect(watch.over).toBe(true));
  });

  test("stopping HAProxy on the active load balancer closes connections and moves the virtual IP", async () => {
    const [active] = await holders(lab);
    const cut = await beginWatch(lab);
    await lab.on(active, "systemctl stop haproxy");
    try {
      await poll("the watch to end", 15, () => expect(cut.over).toBe(true));
      await poll("the virtual IP to move", 15, async () => expect(await holders(lab)).not.toContain(active));
      (await beginWatch(lab)).crash();
    } finally {
      await lab.on(active, "systemctl start haproxy");
    }
  });

  test("a decommissioned load balancer releases the virtual IP, and is the standby once reconfigured", async () => {
    const [active] = await holders(lab);
    const others = lab.loadBalancers.filter((name) => name !== active);
    // Removing the load balancer from the configuration would also delete its container. To keep the container, read
    // the delete command from the Pulumi state and run it directly.
    const urn = await lab.urn(`virtual-address-${active}-farewell`);
    const { deployment } = JSON.parse((await lab.pulumi("stack", "export", "--show-secrets")).stdout);
    const { inputs } = deployment.resources.find((resource: Any) => resource.urn === urn);
    const { gap } = await askMeanwhile(lab, async () => {
      await output(["sh", "-c", inputs.delete], { input: JSON.parse(inputs.stdin.plaintext) });
    });
    expect(gap).toBeLessThanOrEqual(3);
    expect(await holders(lab)).toEqual(others);
    for (const service of ["keepalived", "haproxy"]) {
      const state = await lab.on(
        active,
        `systemctl is-enabled ${service} || true; systemctl is-active ${service} || true`,
      );
      expect(state, service).toBe("disabled\ninactive\n");
    }
    await lab.up("--replace", await lab.urn(`${active}-configure`));
    expect(await lab.on(active, "systemctl is-enabled keepalived haproxy")).toBe("enabled\nenabled\n");
    expect(await holders(lab)).toEqual(others);
  });

  test("a load balancer that its peer no longer lists gives up the virtual IP until it is configured again", async () => {
    const [active] = await holders(lab);
    const [other] = lab.loadBalancers.filter((name) => name !== active);
    // The lab deletes a removed machine, so write the member list that an update without that machine would write.
    const list = 'read -r _ shared own _ </etc/keepalived/members; echo "$(date +%s) $shared $own"';
    await lab.on(other, `list=$(${list}); echo "$list" >/etc/keepalived/members`);
    await lab.on(other, "systemctl restart kubeadm-ha-vrrp-members");
    await poll("the virtual IP to move", 15, async () => expect(await holders(lab)).toEqual([other]));
    await lab.on(active, "! /etc/keepalived/check.sh proxy");
    await lab.up("--replace", await lab.urn(`${active}-configure`), "--replace", await lab.urn(`${other}-configure`));
    await poll(`${active} to be a standby again`, 15, () => lab.on(active, "/etc/keepalived/check.sh proxy"));
    expect(await holders(lab)).toEqual([other]);
  });

  test("the virtual IP stays available when the active load balancer is removed and added again", async () => {
    const [active] = await holders(lab);
    const others = lab.loadBalancers.filter((name) => name !== active);
    const undo = lab.configure({
      machines: {
        ...lab.configured,
        loadBalancers: lab.configured.loadBalancers.filter(({ name }: Any) => name !== active),
      },
    });
    const { gap } = await askMeanwhile(lab, () => lab.up());
    expect(gap).toBeLessThanOrEqual(3);
    expect(await holders(lab, others)).toEqual(others);
    undo();
    const back = await askMeanwhile(lab, () => lab.up());
    expect(back.gap).toBeLessThanOrEqual(3);
    expect(await holders(lab)).toHaveLength(1);
  });
}

/** Returns the load balancers in `among` that hold the virtual IP. All of `among` must be running. */
export async function holders(lab: Lab, among: string[] = lab.loadBalancers): Promise<string[]> {
  const { virtualAddress } = lab.config.cluster.loadBalancer as { virtualAddress: string };
  const shown = await Promise.all(among.map((name) => lab.on(name, `ip -4 -o address show to ${virtualAddress}/32`)));
  return among.filter((_, i) => shown[i] !== "");
}
