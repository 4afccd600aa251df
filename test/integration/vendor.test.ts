import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import {
  discoveryKubeconfig,
  downloadConfiguration,
  initConfiguration,
  joinConfiguration,
} from "../../components/kubeadm/configuration";
import { controlPlanePatches, patchesDirectory, patchFiles } from "../../components/kubeadm/patches";
import type { ResolvedOptions } from "../../components/kubeadm/resolved-options";
import { encryptionKeys, identity, securityFiles } from "../../components/kubeadm/security";
import { workerConfiguration, workerKubeadm } from "../../components/kubeadm/worker-configuration";
import { newAuthority } from "../support/authority";
import { controlPlanePrograms, labBundle } from "../support/cluster/programs";
import type { Any } from "../support/model";
import { kubernetes } from "../support/place";
import { output, pause, Running, run } from "../support/process";
import { merged, type Sample, samples } from "../support/samples";

// Passes the rendered configuration to the real binaries that read it. There is no cluster, so each binary either
// rejects its configuration or reaches a later, known point, such as a missing kubeconfig.
const scratch = mkdtempSync(join(tmpdir(), "kubeadm-ha-vendor-"));
let bundle: string;
let all: ResolvedOptions[];

const node = { name: "cp-1", address: "192.0.2.11", zone: "zone-1", labels: { "example.com/disk": "ssd" } };
const endpoint = "192.0.2.10:6443";

beforeAll(async () => {
  bundle = await labBundle();
  const list = samples((await newAuthority()).certificate);
  const together = list.reduce<Sample>((sum, sample) => merged(sum, sample), {});
  all = [{}, ...list, together].map((sample) => merged({ kubernetesVersion: kubernetes }, sample) as ResolvedOptions);
  writeFileSync(join(scratch, "discovery.conf"), "");
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** Replaces the file paths of a real node in `text` with paths in the test's temporary directory. */
const relocate = (text: string) =>
  text
    .replaceAll(discoveryKubeconfig, join(scratch, "discovery.conf"))
    .replaceAll(patchesDirectory, join(scratch, "patches"))
    .replaceAll(/\/etc\/kubernetes(?=\/|"|$)/gm, scratch);

describe("kubeadm", () => {
  test("accepts every option, alone and combined, in every kind of rendered configuration", async () => {
    const etcd = ["https://192.0.2.21:2379", "https://192.0.2.22:2379"];
    const credentials = { token: "abcdef.0123456789abcdef", certificateKey: "0".repeat(64) };
    const texts = all.flatMap((options) => [
      initConfiguration(node, endpoint, options),
      initConfiguration(node, "[2001:db8::10]:6443", options, { etcd, credentials, rootCa: "ca-chain.crt" }),
      joinConfiguration(node, options),
      downloadConfiguration(node, credentials.certificateKey, options),
      workerConfiguration({ node, pool: "general", taints: [{ key: "a", value: "b", effect: "NoSchedule" }] }, options),
      workerKubeadm(node, "api.example.com:6443", options),
    ]);
    const distinct = [...new Set(texts.map(relocate))];
    expect(distinct.length).toBeGreaterThan(40);
    const refused = await mapConcurrently(distinct, 2, async (text, i) => {
      const file = join(scratch, `kubeadm-${i}.yaml`);
      writeFileSync(file, text);
      const ended = await run([join(bundle, "bin/kubeadm"), "config", "validate", "--config", file]);
      return ended.status === 0 ? [] : [`${ended.output}\n${text}`];
    });
    expect(refused.flat()).toEqual([]);
  });

  test.each([
    [{ imageRepository: "https://registry.example.com" }, "invalid image repository format"],
    [{ imageRepository: "registry.example.com/K8s" }, "invalid image repository format"],
    [{ imageRepository: "registry.example.com/" }, "invalid image repository format"],
    [{ serviceCidr: "10.20.0.0/29" }, "is too small"],
    [
      { podCidr: "10.10.0.0/29", controllerManager: { extraArgs: { "node-cidr-mask-size-ipv4": "32" } } },
      "is too small",
    ],
  ])("rejects %j, as our validation does", async (options, reason) => {
    const file = join(scratch, "refused.yaml");
    writeFileSync(file, relocate(initConfiguration(node, endpoint, merged(all[0], options) as ResolvedOptions)));
    const { status, output } = await run([join(bundle, "bin/kubeadm"), "config", "validate", "--config", file]);
    expect(status).not.toBe(0);
    expect(output).toContain(reason);
  });
});

describe("the manifests and configuration files that kubeadm writes", () => {
  let programs: string;
  let etcd: Running;
  let clients: string;

  beforeAll(async () => {
    programs = await controlPlanePrograms(bundle, scratch);
    await output([join(bundle, "bin/kubeadm"), "init", "phase", "certs", "all", "--cert-dir", join(scratch, "pki")]);
    const [client, peer] = await Promise.all([freePort(), freePort()]);
    clients = `http://127.0.0.1:${client}`;
    const own = [`--listen-client-urls=${clients}`, `--advertise-client-urls=${clients}`, `--data-dir=${scratch}/etcd`];
    own.push(`--listen-peer-urls=http://127.0.0.1:${peer}`, "--unsafe-no-fsync");
    etcd = new Running([join(bundle, "bin/etcd"), ...own], { deadline: 300 });
  });
  afterAll(async () => {
    etcd?.crash();
    await etcd?.ended.catch(() => {});
  });

  /** Runs kubeadm's init phases as a dry run. Returns the output directory and a function that reads a pod's flags. */
  async function written(options: ResolvedOptions, name: string) {
    const directory = join(scratch, name);
    const security = join(directory, "security");
    const patches = join(scratch, "patches");
    for (const each of [directory, security, patches]) mkdirSync(each, { recursive: true });
    const keys = encryptionKeys(options.security).filter((key) => key !== identity);
    const secrets = Object.fromEntries(keys.map((key) => [key, Buffer.alloc(32, key).toString("base64")]));
    const files = {
      ...prefixed(security, securityFiles(options.security, secrets)),
      ...prefixed(patches, patchFiles(controlPlanePatches(options, true))),
      [join(directory, "kubeadm.yaml")]: relocate(initConfiguration(node, endpoint, options)),
    };
    for (const [file, text] of Object.entries(files)) writeFileSync(file, text);
    const phase = (...words: string[]) =>
      output(
        [
          join(bundle, "bin/kubeadm"),
          "init",
          "phase",
          ...words,
          "--config",
          join(directory, "kubeadm.yaml"),
          "--dry-run",
        ],
        { env: { ...process.env, KUBEADM_INIT_DRYRUN_DIR: directory } },
      );
    await phase("control-plane", "all");
    await phase("etcd", "local");
    await phase("kubelet-start");
    const flags = (pod: string): string[] =>
      (parse(readFileSync(join(directory, `${pod}.yaml`), "utf8")) as Any).spec.containers[0].command
        .slice(1)
        .map((flag: string) =>
          flag
            .replaceAll(`${scratch}/security`, security)
            .replaceAll("/etc/kubernetes/security", security)
            .replaceAll("/etc/kubernetes", scratch)
            .replaceAll("/var/log/kubernetes", directory)
            .replaceAll(/=\/var\/lib\/etcd|=\/srv\/.*/g, `=${directory}/etcd`),
        );
    return { directory, flags };
  }

  /** Runs a command until its output matches `seen` or it exits. Returns the output. */
  async function until(seen: RegExp, command: string[]): Promise<string> {
    const running = new Running(command, { deadline: 60, cwd: scratch });
    while (!running.over && !seen.test(running.output)) await pause(50);
    running.crash();
    await running.ended;
    return running.output;
  }

  /** Gives an API server the test's etcd and a free port, because other tests listen on port 6443 at the same time. */
  async function moveToLoopback(flags: string[]): Promise<string[]> {
    const port = await freePort();
    return flags.map((flag) =>
      flag
        .replace(/^(--etcd-servers=).*/, `$1${clients}`)
        .replace(/^--advertise-address=.*/, "--bind-address=127.0.0.1")
        .replace(/^(--secure-port=).*/, `$1${port}`),
    );
  }

  // The default options are not listed here, because other test suites already run clusters with the defaults.
  const variants = (): [string, ResolvedOptions][] => [
    ["all options", all[all.length - 1]],
    [
      "hardening disabled",
      merged(all[0], {
        security: { tlsMinVersion: "TLS1.2", audit: { enabled: false }, encryption: { keys: [identity] } },
        schedulable: true,
      }) as ResolvedOptions,
    ],
  ];

  test.each([0, 1])("are accepted by the control plane, etcd, kubelet and kube-proxy (variant %i)", async (i) => {
    const [name, options] = variants()[i];
    const { directory, flags } = await written(options, `variant-${i}`);
    const apiServer = await moveToLoopback(flags("kube-apiserver"));
    // The API server logs this line after it has read its configuration files and initialized its admission plugins.
    const loaded = /Loaded \d+ mutating admission controller/;
    expect(await until(loaded, [join(programs, "kube-apiserver"), ...apiServer]), name).toMatch(loaded);
    for (const program of ["kube-controller-manager", "kube-scheduler"]) {
      const missed = new RegExp(`${program.replace("kube-", "")}\\.conf: no such file`);
      expect(await until(missed, [join(programs, program), ...flags(program)]), name).toMatch(missed);
    }
    const member = flags("etcd").map((flag) => flag.replace(/^(--listen-[a-z-]+=).*/, "$1https://192.0.2.11:1"));
    const bound = /cannot assign requested address/;
    expect(await until(bound, [join(bundle, "bin/etcd"), ...member]), name).toMatch(bound);
    // The test host may use cgroup v1.
    appendFileSync(`${directory}/config.yaml`, "failCgroupV1: false\n");
    const kubelet = [
      `--config=${directory}/config.yaml`,
      `--kubeconfig=${directory}/none.conf`,
      `--root-dir=${directory}/kubelet`,
      `--cert-dir=${directory}/kubelet`,
    ];
    const noKubeconfig = /none\.conf: no such file/;
    expect(await until(noKubeconfig, [join(bundle, "bin/kubelet"), ...kubelet]), name).toMatch(noKubeconfig);
    const proxy = parseAllDocuments(readFileSync(join(directory, "kubeadm.yaml"), "utf8"))
      .map((document) => document.toJS())
      .find(({ kind }) => kind === "KubeProxyConfiguration");
    const file = join(directory, "proxy.yaml");
    writeFileSync(file, JSON.stringify({ ...proxy, clientConnection: { kubeconfig: `${directory}/none.conf` } }));
    expect(await until(noKubeconfig, [join(programs, "kube-proxy"), `--config=${file}`]), name).toMatch(noKubeconfig);
  });

  test("are rejected by the API server if the OIDC issuer URL is invalid", async () => {
    const broken = { security: { oidc: { issuerUrl: "https://me:pw@login.example.com", clientId: "" } } };
    const { flags } = await written(merged(all[0], broken) as ResolvedOptions, "broken");
    const apiServer = await moveToLoopback(flags("kube-apiserver"));
    const printed = await until(/must not contain a username/, [join(programs, "kube-apiserver"), ...apiServer]);
    expect(printed).toMatch(/URL must not contain a username or password/);
  });
});

function prefixed(directory: string, files: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [join(directory, name), text]));
}

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}

/** Maps `items` with an async function, and runs at most `atOnce` calls at a time. */
async function mapConcurrently<T, R>(
  items: T[],
  atOnce: number,
  action: (item: T, i: number) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  let next = 0;
  const work = async () => {
    while (next < items.length) {
      const i = next++;
      results[i] = await action(items[i], i);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return results;
}
