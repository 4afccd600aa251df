// Reads the options for backups, load balancers and software back from the files that kubeadm-ha has installed.
import type { CopyTo } from "../../../components/backup/destination";
import { type Backup, backupDefaults } from "../../../components/backup/files";
import type { Registries, Registry } from "../../../components/host/registries";
import { defaultRepositories, type SoftwareValues } from "../../../components/host/software-files";
import { hostOf } from "../../../components/kubeadm/cluster-configuration";
import { defaultVirtualRouterId } from "../../../components/load-balancer/keepalived";
import type { LoadBalancerOptions } from "../../../components/load-balancer/options";
import { isIp } from "../../../components/util/addresses";
import { nodeLocalEndpoint, sshPort } from "../../../components/util/ports";
import { type ProxyOptions, proxyUnit } from "../../../components/util/proxy";
import type { Texts } from "../../lib/backups/archive";
import { withoutEmpty } from "../../lib/json";
import type { ClusterConfig } from "../cluster-options";
import { withoutDefaults } from "../compare";
import { clusterAddress } from "./machine-list";
import type { Surveyed } from "./survey";

export type Install = SoftwareValues["install"];

type EndpointOptions = Pick<ClusterConfig, "controlPlaneEndpoint" | "endpointName" | "extraSans" | "loadBalancer">;

/** Parses the `KEY=VALUE` lines of a shell, systemd, TOML or rclone file. Empty values are omitted. */
export function assignments(text = ""): Texts {
  const lines = [...text.matchAll(/^ *(\w+) ?= ?('?)(.*)\2$/gm)];
  return Object.fromEntries(lines.filter(([, , , value]) => value !== "").map(([, key, , value]) => [key, value]));
}

export function backupOptions(files?: Texts): Backup | undefined {
  if (files === undefined) return undefined;
  const { KEEP, KEEP_DAYS, DIRECTORY, METRICS } = assignments(files["backup/settings"]);
  const options: Backup = {
    schedule: assignments(files["kubeadm-ha-backup.timer"]).OnCalendar,
    keep: Number(KEEP),
    keepDays: Number(KEEP_DAYS),
    directory: DIRECTORY,
    metricsDirectory: METRICS,
    recipients: files["backup/recipients"]?.match(/.+/g) ?? undefined,
    copyTo: copyOptions(files),
  };
  return withoutDefaults(options, backupDefaults);
}

function copyOptions(files: Texts): CopyTo | undefined {
  const { COPY_TO, WRITE_ONLY } = assignments(files["backup/settings"]);
  if (COPY_TO === undefined) return undefined;
  const { type, user, host, port, ...remote } = assignments(files["backup/rclone.conf"]);
  const prefix =
    { s3: "s3://", sftp: `sftp://${user}@${host}${Number(port) === sshPort ? "" : `:${port}`}` }[`${type}`] ?? "";
  return {
    url: COPY_TO.replace("copy:", prefix),
    endpoint: remote.endpoint,
    region: remote.region,
    accessKeyId: remote.access_key_id,
    secretAccessKey: remote.secret_access_key,
    caCertificate: files["backup/ca.crt"],
    writeOnly: WRITE_ONLY ? true : undefined,
    hostKey: files["backup/known_hosts"]?.replace(/^\S+ /, "").trim(),
    privateKey: files["backup/key"],
  };
}

/** Replaces `controlPlaneEndpoint` if some of the machines run kubeadm-ha's load balancer. */
export function balancerOptions(
  machines: Surveyed[],
  { controlPlaneEndpoint = "", extraSans = [] }: EndpointOptions,
): EndpointOptions {
  if (controlPlaneEndpoint === nodeLocalEndpoint)
    return { controlPlaneEndpoint: undefined, loadBalancer: { nodeLocal: true } };
  const runs = (service: string): Surveyed | undefined =>
    machines.find(({ files }) => `${service}.service.d/kubeadm-ha.conf` in files);
  const balancer = runs("haproxy") ?? runs("nginx");
  if (balancer === undefined) return {};
  const vrrp = runs("keepalived")?.files["keepalived.conf"] ?? "";
  const [, virtualAddress] = /virtual_ipaddress \{\s*([^/\s]+)/.exec(vrrp) ?? [];
  const [, id = defaultVirtualRouterId] = /virtual_router_id (\d+)/.exec(vrrp) ?? [];
  const options: LoadBalancerOptions = {
    kind: runs("haproxy") ? undefined : "nginx",
    virtualAddress,
    virtualRouterId: Number(id),
  };
  const [host, address] = [hostOf(controlPlaneEndpoint), virtualAddress ?? clusterAddress(balancer)];
  return {
    controlPlaneEndpoint: undefined,
    endpointName: isIp(host) || host === address ? undefined : host,
    extraSans: extraSans.filter((name) => name !== address),
    loadBalancer: withoutDefaults(options, { virtualRouterId: defaultVirtualRouterId }),
  };
}

export function installOptions(files: Texts): Install {
  const urlOf = (name: string): string | undefined =>
    /^(?:URIs: |baseurl=)(\S+)/m.exec(
      files[`kubeadm-ha-${name}.sources`] ?? files[`kubeadm-ha-${name}.repo`] ?? "",
    )?.[1];
  const [kubernetes, docker] = [urlOf("kubernetes"), urlOf("docker")];
  if (kubernetes === undefined && files.bundle === undefined) return { mode: "preinstalled" };
  const options: Omit<Install, "mode"> = {
    repository: kubernetes?.replace(/\/v1\.\d+\/.*/, ""),
    ...(docker && {
      containerd: "docker",
      containerdVersion: /\d+\.\d+/.exec(files["containerd-version"] ?? "")?.[0],
      containerdRepository: docker.replace(/\/(debian|ubuntu|fedora|rhel|centos)\b.*/, ""),
    }),
    restrictOomScoreAdj: assignments(files["config.toml"]).restrict_oom_score_adj === "true" || undefined,
    proxy: proxyOptions(files["containerd.service.d/kubeadm-ha-proxy.conf"] ?? ""),
    ...registryOptions(files),
  };
  return { mode: kubernetes === undefined ? "bundle" : "packages", ...withoutDefaults(options, defaultRepositories) };
}

function proxyOptions(unit: string): ProxyOptions {
  const { http, https, noProxy } = parseProxyUnit(unit);
  const builtIn = parseProxyUnit(proxyUnit({})).noProxy;
  return { http, https, noProxy: noProxy.slice(builtIn.length) };
}

function parseProxyUnit(unit: string): ProxyOptions & { noProxy: string[] } {
  const { HTTP_PROXY, HTTPS_PROXY, NO_PROXY } = assignments(unit.replaceAll(/^Environment="|"$|%(?=%)/gm, ""));
  return { http: HTTP_PROXY, https: HTTPS_PROXY, noProxy: NO_PROXY?.split(",") ?? [] };
}

function registryOptions(files: Texts): Registries {
  const registryMirrors: Record<string, string> = {};
  const registries = (files.mirrors?.match(/.+(?=\/hosts\.toml$)/gm) ?? []).map((host): Registry => {
    const [own, mirror] = (files[`certs.d/${host}/hosts.toml`] ?? "").split(/^\[host\.'(.*)'\]$/m);
    if (mirror !== undefined) registryMirrors[host] = mirror;
    const { Authorization = "", skip_verify } = assignments(own);
    const [, username, password] =
      /^(.*?):(.*)$/s.exec(`${Buffer.from(Authorization.replace("Basic ", ""), "base64")}`) ?? [];
    return withoutEmpty({
      host,
      ca: files[`certs.d/${host}/ca.crt`],
      username,
      password,
      skipVerify: skip_verify ? true : undefined,
    });
  });
  return { registryMirrors, registries: registries.filter((each) => Object.keys(each).length > 1) };
}
