import { expect, test } from "vitest";
import { prepareInput } from "../../../../cli/lib/check/input";
import { targetOfConfig } from "../../../../cli/lib/check/target";
import { type StepKind, stepName } from "../../../../components/remote/step-kinds";
import { checkConfig } from "../../../../stacks/program/config";
import { hostKey, otherHostKey, sshKey, staticConfig } from "../../../support/fixtures";
import { type Registration, recordGraph } from "../../../support/pulumi/graph";

const machine = (name: string, host: number, more = {}) => ({ name, address: `10.0.0.${host}`, hostKey, ...more });
const controlPlanes = (more = (_host: number) => ({})) => [11, 12, 13].map((n) => machine(`cp-${n}`, n, more(n)));
const { cluster } = staticConfig;

const configs = {
  "the defaults": staticConfig,
  "packages, an external etcd, two load balancers and a bastion": {
    ...staticConfig,
    machines: {
      source: "static",
      ssh: { user: "admin", proxy: { host: "bastion.example.com", hostKey: otherHostKey } },
      controlPlanes: controlPlanes(),
      loadBalancers: [machine("lb-1", 8), machine("lb-2", 9, { port: 2222 })],
      etcd: [machine("etcd-1", 21), machine("etcd-2", 22), machine("etcd-3", 23)],
      workerPools: [
        { name: "general", machines: [machine("w-1", 31, { user: "ubuntu" })] },
        { name: "storage", kubelet: { failSwapOn: true }, extraPackages: ["lvm2"], machines: [machine("w-2", 32)] },
      ],
    },
    cluster: {
      ...cluster,
      endpointName: "api.example.com",
      imageRepository: "registry.example.com/kubernetes",
      loadBalancer: { kind: "nginx", virtualAddress: "10.0.0.10", virtualRouterId: 7 },
      kubelet: { failSwapOn: false, protectKernelDefaults: true },
      ignorePreflightErrors: ["NumCPU"],
      install: {
        mode: "packages",
        timeSync: false,
        extraPackages: ["nfs-common"],
        proxy: { https: "http://proxy.example.com:3128" },
        registryMirrors: { "ghcr.io": "https://mirror.example.com" },
        etcdArchive: "https://example.com/etcd.tar.gz",
        etcdArchiveSha256: "a".repeat(64),
      },
    },
  },
  "a bundle, two IP families and load balancers on the control-plane nodes": {
    ...staticConfig,
    machines: { source: "static", controlPlanes: controlPlanes((host) => ({ secondAddress: `fd00::${host}` })) },
    cluster: {
      ...cluster,
      podCidr: "10.244.0.0/16,fd01::/56",
      serviceCidr: "10.96.0.0/12,fd02::/112",
      loadBalancer: { virtualAddress: "10.0.0.10" },
      install: { mode: "bundle", source: "https://example.com/bundle", sha256: "b".repeat(64) },
    },
  },
};

/** The files whose content is known only during an update. */
const unknownToCheck = ["instance-id", "owner", "ca.crt"];

function readInputFiles({ clear }: Registration): [string, string][] {
  const files = `${clear.stdin}`.matchAll(/^cat >"\$dir"\/input\/(\S+) <<'(end_\d+)'\n(.*?)\n\2$/gms);
  return [...files].map(([, path, , text]) => [path, text]);
}

test.each(Object.entries(configs))("check sends the files and uses the logins of an update: %s", async (_, config) => {
  const graph = await recordGraph({ config });
  const target = targetOfConfig(checkConfig(config));
  const prepared = graph.filter(({ type }) => /:(Host|LoadBalancer)$/.test(type)).map(({ inputs }) => inputs.machine);
  expect(new Set(target.machines.map(({ name }) => name))).toEqual(new Set(prepared));

  for (const machine of target.machines) {
    const kinds: StepKind[] = ["prepareHost", "installNode", "configureBalancer"];
    const names = kinds.map((kind) => stepName(kind, `test-${machine.name}`));
    const steps = graph.filter(({ name, clear }) => names.includes(name) && clear.connection !== undefined);
    const sent = steps.flatMap(readInputFiles).filter(([path]) => !unknownToCheck.includes(path));
    expect(sent.length, machine.name).toBeGreaterThan(2);
    const checked = prepareInput(target)(machine);
    // A step ends every file with one newline.
    expect(sent.map(([path]) => [path, checked[path]?.replace(/\n$/, "")])).toEqual(sent);

    const { login, proxy } = machine.ssh;
    const hop = ({ host, port, user, hostKey }: typeof login) => ({ host, port, user, hostKey });
    expect(steps[0].clear.connection).toMatchObject({ ...hop(login), ...(proxy && { proxy: hop(proxy) }) });
    expect([login.privateKey, proxy?.privateKey]).toEqual([
      sshKey,
      "proxy" in (steps[0].clear.connection as object) ? sshKey : undefined,
    ]);
  }
});
