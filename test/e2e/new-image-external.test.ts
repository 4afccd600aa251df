import { afterAll, beforeAll, expect, test } from "vitest";
import { trafficDuring } from "../support/cluster/traffic";
import { poll } from "../support/process";
import { hasVoters } from "./cluster/members";
import { VmLab } from "./new-image/vm-lab";

// External etcd and two load balancer machines from VirtualMachines: a failed roll, a lost machine, and
// workers with unusual first boots.

const lab = new VmLab("new-image-external");

beforeAll(async () => {
  await lab.begin();
  lab.etcdMachines.push("etcd-1", "etcd-2", "etcd-3");
  lab.loadBalancers.push("lb-2");
  const list = (names: string[], first: number) => names.map((name, i) => lab.another(name, first + i));
  lab.configure({ machines: { etcd: list(lab.etcdMachines, 31), loadBalancers: list(lab.loadBalancers, 41) } });
  lab.configure({ cluster: { loadBalancer: { virtualAddress: lab.another("", 10).address } } });
  lab.edit();
  await lab.up();
});
afterAll(() => lab.end());

async function expectService(cause) {
  expect(await trafficDuring(lab, cause, { again: true })).toMatchObject({ lost: [], failed: [] });
  await hasVoters(lab, lab.etcdMachines);
  await poll("status to report a healthy cluster", 120, () => lab.cli("status"));
}

test("a broken image stops the roll at its first machine, and the revert replaces only that machine", () =>
  expectService(async () => {
    lab.edit({ revision: 1, cloudInit: "runcmd: [exit 1]" });
    const { status, output } = await lab.startCli("replace", "--yes").ended;
    expect(status, output).toBe(1);
    expect(output).toContain("cloud-init on etcd-1 failed");
    expect(output).toContain("Not started: etcd-2, etcd-3, cp-1, cp-2, cp-3, lb-1, lb-2.");
    lab.edit({ revision: 0, cloudInit: undefined });
    expect(await lab.cli("replace", "--yes")).toMatch(/^Replaced etcd-1\.$/m);
  }));

test("a lost machine is replaced first, and then both load balancers", async () => {
  await lab.lose("etcd-3");
  await poll("etcd to have a leader", 60, () => lab.etcd("etcd-1", "endpoint", "health"));
  await poll("the API to be ready", 60, async () => expect(await lab.request("/readyz", 5000)).toBe(200));
  lab.edit({ system: "debian-13" });
  expect(await lab.cli("replace", "lb-2", "etcd-2", "etcd-3")).toMatch(/^1\. etcd-3\n2\. etcd-2\n3\. lb-2\n/m);
  await lab.cli("replace", "etcd-3", "--yes");
  await expectService(() => lab.cli("replace", "lb-1", "lb-2", "--yes"));
  expect(await lab.readSystems()).toEqual([12, 12, 12, 13, 13, 12, 12, 13]);
});

test("a worker that reboots once and a worker with a late private address become Ready in one update", async () => {
  const late = lab.another("", 60).address;
  const cloudInit = `## template: jinja
#cloud-config
bootcmd:
  - echo boot >>/var/lib/boots
runcmd:
  - [sh, -c, 'echo "$@" >/etc/words', sh, y, 0:0, "=", Grüße, "{{ v1.instance_id }}"]
{% if v1.instance_id == "general-1" %}
power_state: { mode: reboot, condition: sleep 15 }
{% else %}
  - systemd-run sh -c 'until test ! -e /etc/ssh/ssh_host_ecdsa_key; do sleep 1; done; sleep 30; ip address add ${late}/24 dev eth0'
{% endif %}
`;
  lab.addWorkers();
  lab.edit({ system: "debian-13", cloudInit, privateAddresses: { "general-2": late } });
  const update = lab.start("up", "--yes", "--skip-preview");
  await lab.allowReboots(update);
  expect(update.output).toContain(`waiting for the address ${late}`);
  expect(await lab.on("general-1", "cat /var/lib/boots /etc/words")).toBe("boot\nboot\ny 0:0 = Grüße general-1\n");
  expect((await lab.get("node/general-2")).status.addresses).toContainEqual({ type: "InternalIP", address: late });
  await lab.kubectl(["wait", "node/general-1", "node/general-2", "--for=condition=Ready", "--timeout=0"]);
});

test("a reboot does not hide a failed first boot, and the advice works", async () => {
  const machines = [...lab.configured.workerPools[0].machines, lab.another("general-3", 23)];
  lab.workers.push("general-3");
  lab.configure({ machines: { workerPools: [{ name: "general", machines }] } });
  lab.edit({ cloudInit: "runcmd: [exit 1]\npower_state: { mode: reboot }" });
  await expect(lab.allowReboots(lab.start("up", "--yes", "--skip-preview"))).rejects.toThrow(
    /cloud-init on general-3 failed in the first boot: Running module scripts.user failed.*replace general-3 --yes/s,
  );
  // The revision gives the successor its own container and address.
  lab.edit({ revision: 1, cloudInit: undefined });
  expect(await lab.cli("replace", "general-3", "--yes")).toMatch(/^Replaced general-3\.$/m);
});
