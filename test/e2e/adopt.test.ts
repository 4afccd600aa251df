import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { labInstall, labOptions } from "../../lab/machines/facts";
import { Lab } from "../support/cluster/lab";
import { trafficDuring } from "../support/cluster/traffic";
import { kubernetes, root } from "../support/place";
import { poll } from "../support/process";
import { MadeByHand } from "./adopt/by-hand";
import { deployEcho } from "./cluster/echo";
import { readyNodes } from "./cluster/kubernetes";
import { hasVoters } from "./cluster/members";
import { Belongings } from "./interruptions/settled";

/** Returns the IDs of the cluster's processes on a machine, and the checksums of their configuration files. */
const runningOn = (lab: Lab) => (machine: string) =>
  lab.on(
    machine,
    `for name in containerd kubelet etcd kube-apiserver kube-controller-manager kube-scheduler haproxy; do
       echo "$name $(pidof "$name" || true)"
     done
     sed "s/--hostname-override=$(hostname) //" /var/lib/kubelet/kubeadm-flags.env 2>/dev/null || true
     find /etc/kubernetes/manifests /etc/kubernetes/pki /var/lib/kubelet/config.yaml \
       /etc/kubernetes/*.conf -type f 2>/dev/null | sort | xargs -r sha256sum || true`,
  );

const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const editedFlags = [
  "--oidc-issuer-url=https://127.0.0.1:1",
  "--oidc-client-id=k8s",
  "--service-node-port-range=20000-22767",
];
const manualEdits = (more: string) => `
  sed 's|^    - kube-apiserver$|&${editedFlags.map((flag) => `\\n    - ${flag}`).join("")}|; s/cpu: 250m/cpu: 200m/' ${manifest} >/tmp/edited
  ${more}
mv /tmp/edited ${manifest}
  echo 'resolvConf: /etc/../etc/resolv.conf' >>/var/lib/kubelet/config.yaml`;
const encrypted = `
mkdir /etc/kubernetes/enc
cat >/etc/kubernetes/enc/keys.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers: [{aescbc: {keys: [{name: Key_1, secret: ${btoa("sixteen byte key")}}]}}, {identity: {}}]
END
sed -e 's|^    - kube-apiserver$|&\\n    - --encryption-provider-config=/enc/keys.yaml|' \\
  -e 's|^    volumeMounts:$|&\\n    - {name: enc, mountPath: /enc}|' \\
  -e 's|^  volumes:$|&\\n  - {name: enc, hostPath: {path: /etc/kubernetes/enc, type: Directory}}|' -i /tmp/edited`;
const runsEdited = `grep -q oidc /proc/$(pidof kube-apiserver)/cmdline
  curl -fsk https://127.0.0.1:6443/readyz
  curl -fsk https://127.0.0.1:10257/healthz
  curl -fsk https://127.0.0.1:10259/readyz`;

describe.each([
  ["stacked etcd and encrypted Secrets", "adopt"],
  ["external etcd", "adopt-etcd"],
])("a manually created cluster with %s", (_, name) => {
  const lab = new Lab(name);
  const externalEtcd = name === "adopt-etcd";
  const belongings = new Belongings();
  const byHand = new MadeByHand(lab);
  const running = runningOn(lab);

  beforeAll(async () => {
    await byHand.make({ externalEtcd });
    await Promise.all(lab.controlPlanes.map((node) => lab.on(node, manualEdits(externalEtcd ? "" : encrypted))));
    for (const node of lab.controlPlanes) await poll("the edited API server", 120, () => lab.on(node, runsEdited));
    await poll("the echo servers", 120, () => deployEcho(lab));
    await lab.kubectl(["create", "secret", "generic", "early", "--from-literal=word=first"]);
  });
  afterAll(() => byHand.end());

  test("is not changed by up without adoption: up fails, and destroy leaves the cluster running", async () => {
    const before = await Promise.all(lab.controlPlanes.map(running));
    const undo = lab.configure({
      machines: { loadBalancers: [] },
      cluster: { controlPlaneEndpoint: `${byHand.endpoint}:6443` },
    });
    // The nodes are checked in parallel. Without --continue-on-error, only the fastest node is certain to be checked.
    const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview", "--continue-on-error");
    expect(status).not.toBe(0);
    for (const node of lab.controlPlanes)
      expect(output).toContain(`${node} belongs to a cluster that kubeadm-ha did not create`);
    const destroyed = await lab.pulumi("destroy", "--yes", "--skip-preview");
    expect(destroyed.status, destroyed.output).toBe(0);
    undo();
    expect(await Promise.all(lab.controlPlanes.map(running))).toEqual(before);
  });

  test("is adopted by 'adopt' and one up, without a restart or a failed request", async () => {
    const keys = lab.config;
    const endpoint = `${byHand.endpoint}:6443`;
    const stackFile = join(root, "stacks", `Pulumi.${lab.stack}.yaml`);
    rmSync(stackFile);
    const onAll = (script: string) => Promise.all(lab.controlPlanes.map((node) => lab.on(node, script)));
    await onAll("sed -i.original 's/cgroupDriver: systemd/cgroupDriver: cgroupfs/' /var/lib/kubelet/config.yaml");
    expect(await byHand.adopt(lab.configured.controlPlanes[0].address)).toMatchObject({
      status: 1,
      output: expect.stringContaining("cluster.kubelet.cgroupDriver"),
    });
    await onAll("test ! -e /var/lib/kubeadm-ha/member; mv /var/lib/kubelet/config.yaml{.original,}");
    const before = await Promise.all(lab.machines.map(running));
    const traffic = await trafficDuring(lab, async () => {
      const { status, output } = await byHand.adopt(lab.configured.controlPlanes[1].address);
      expect(status, output).toBe(0);
      expect(output.match(/^warning: .*/gm)).toEqual([
        expect.stringMatching(/kube-apiserver: .*resources.requests.cpu/),
      ]);
      expect(existsSync(stackFile)).toBe(true);
      const { machines, cluster } = Object.fromEntries(
        Object.entries(parse(readFileSync(stackFile, "utf8")).config).map(([key, value]) => [key.split(":")[1], value]),
      ) as unknown as typeof keys;
      expect(cluster).toMatchObject({ kubernetesVersion: kubernetes, controlPlaneEndpoint: endpoint });
      expect(cluster.etcdEndpoints ?? []).toHaveLength(externalEtcd ? 3 : 0);
      lab.config = { ...keys, machines, cluster, ...(!externalEtcd && { importedKeys: await byHand.importedKeys() }) };
      lab.configure({ cluster: { protect: false } });
      const printed = await lab.up();
      expect(printed).toMatch(
        /note: cp-1 differs from the configuration: .*kube-apiserver \(.*shutdown-delay-duration/,
      );
      expect(printed).toContain("note: cp-3 is not changed now");
    });
    expect(traffic.failed).toEqual([]);
    expect(traffic.lost).toEqual([]);
    expect(await Promise.all(lab.machines.map(running))).toEqual(before);
    await lab.up("--expect-no-changes");
    await belongings.add(lab);
  });

  test("keeps its manual edits through the first change after adoption, and is not hardened", async () => {
    const { ignorePreflightErrors } = labOptions(lab.facts);
    lab.configure({ cluster: { install: labInstall(lab.facts), ignorePreflightErrors } });
    // With kubeadm's default flags, an API server stops without a delay, and HAProxy keeps sending it requests for 2 s.
    // The client therefore retries a failed request after 3 s.
    const traffic = await trafficDuring(lab, () => lab.up(), { again: true, after: 3 });
    expect(traffic.failed).toEqual([]);
    expect(traffic.lost).toEqual([]);
    for (const name of lab.controlPlanes) {
      const files = await lab.on(name, "cat /etc/kubernetes/manifests/*.yaml /var/lib/kubelet/config.yaml");
      for (const setting of [...editedFlags, "resolvConf: /etc/../etc/resolv.conf", "--shutdown-delay-duration"])
        expect(files).toContain(setting);
      expect(files).not.toMatch(/--audit|--profiling|authentication-config|admission-control|token-expiration|cipher/i);
    }
    await belongings.areThere(lab);
  });

  test("can replace the lost control-plane node on which kubeadm init ran", async () => {
    await lab.lose("cp-1");
    const machine = await byHand.provided(lab.configured.controlPlanes[0]);
    const [, ...others] = lab.configured.controlPlanes;
    lab.configure({ machines: { controlPlanes: [machine, ...others] } });
    await lab.up();
    await hasVoters(lab, lab.members);
    const read = `kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://${machine.address}:6443 get secret early -o yaml`;
    expect(await lab.on("cp-1", read)).toContain(btoa("first"));
    expect((await readyNodes(lab)).sort()).toEqual(lab.controlPlanes);
    await lab.up("--expect-no-changes");
    await belongings.areThere(lab);
  });
});
