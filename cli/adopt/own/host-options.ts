// Reads the options for backups, load balancers and software back from the files that kubeadm-ha has installed.
import { backupDefaults } from "../../../components/backup/files";
import { defaultRepositories } from "../../../components/host/software-files";
import { hostOf } from "../../../components/kubeadm/cluster-configuration";
import { isIp } from "../../../components/util/addresses";
import { sshPort } from "../../../components/util/ports";
import type { Texts } from "../../lib/backups/archive";
import type { Json } from "../../lib/json";
import { withoutEmpty } from "../../lib/json";
import { withoutDefaults } from "../compare";
import { clusterAddress } from "./machine-list";
import type { Surveyed } from "./survey";

/** Parses the `KEY=VALUE` lines of a shell, systemd, TOML or rclone file. Empty values are omitted. */
export function assignments(text = ""): Texts {
  const lines = [...text.matchAll(/^ *(\w+) ?= ?('?)(.*)\2$/gm)];
  return Object.fromEntries(lines.filter(([, , , value]) => value !== "").map(([, key, , value]) => [key, value]));
}

export function backupOptions(files?: Texts): Json {
  if (files === undefined) return undefined;
  const { KEEP, KEEP_DAYS, DIRECTORY, METRICS, COPY_TO, WRITE_ONLY } = assignments(files["backup/settings"]);
  const { type, user, host, port, ...remote } = assignments(files["backup/rclone.conf"]);
  const prefix =
    { s3: "s3://", sftp: `sftp://${user}@${host}${Number(port) === sshPort ? "" : `:${port}`}` }[`${type}`] ?? "";
  const options = {
    schedule: assignments(files["kubeadm-ha-backup.timer"]).OnCalendar,
    ...{ keep: Number(KEEP), keepDays: Number(KEEP_DAYS), directory: DIRECTORY, metricsDirectory: METRICS },
    recipients: files["backup/recipients"]?.match(/.+/g),
    copyTo: {
      url: COPY_TO?.replace("copy:", prefix),
      ...{ endpoint: remote.endpoint, region: remote.region, accessKeyId: remote.access_key_id },
      secretAccessKey: remote.secret_access_key,
      caCertificate: files["backup/ca.crt"],
      writeOnly: WRITE_ONLY && true,
      hostKey: files["backup/known_hosts"]?.replace(/^\S+ /, "").trim(),
      privateKey: files["backup/key"],
    },
  };
  return withoutDefaults(options, backupDefaults);
}

/** Replaces `controlPlaneEndpoint` if some of the machines run kubeadm-ha's load balancer. */
export function balancerOptions(machines: Surveyed[], { controlPlaneEndpoint, extraSans = [] }: Json): Json {
  const runs = (service: string): Surveyed | undefined =>
    machines.find(({ files }) => `${service}.service.d/kubeadm-ha.conf` in files);
  const balancer = runs("haproxy") ?? runs("nginx");
  if (balancer === undefined) return {};
  const vrrp = runs("keepalived")?.files["keepalived.conf"] ?? "";
  const [, virtualAddress] = /virtual_ipaddress \{\s*([^/\s]+)/.exec(vrrp) ?? [];
  const [, id = 51] = /virtual_router_id (\d+)/.exec(vrrp) ?? [];
  const options = { kind: runs("haproxy") ? undefined : "nginx", virtualAddress, virtualRouterId: Number(id) };
  const [host, address] = [hostOf(controlPlaneEndpoint), virtualAddress ?? clusterAddress(balancer)];
  return {
    controlPlaneEndpoint: undefined,
    endpointName: isIp(host) || host === address ? undefined : host,
    extraSans: extraSans.filter((name: string) => name !== address),
    loadBalancer: withoutDefaults(options, { virtualRouterId: 51 }),
  };
}

export function installOptions(files: Texts): Json {
  const urlOf = (name: string): string | undefined =>
    /^(?:URIs: |baseurl=)(\S+)/m.exec(
      files[`kubeadm-ha-${name}.sources`] ?? files[`kubeadm-ha-${name}.repo`] ?? "",
    )?.[1];
  const [kubernetes, docker] = [urlOf("kubernetes"), urlOf("docker")];
  if (kubernetes === undefined && files.bundle === undefined) return { mode: "preinstalled" };
  const unit = files["containerd.service.d/kubeadm-ha-proxy.conf"] ?? "";
  const {
    HTTP_PROXY: http,
    HTTPS_PROXY: https,
    NO_PROXY,
  } = assignments(unit.replaceAll(/^Environment="|"$|%(?=%)/gm, ""));
  const options = {
    mode: kubernetes === undefined ? "bundle" : "packages",
    repository: kubernetes?.replace(/\/v1\.\d+\/.*/, ""),
    ...(docker && {
      containerd: "docker",
      containerdVersion: /\d+\.\d+/.exec(files["containerd-version"] ?? "")?.[0],
      containerdRepository: docker.replace(/\/(debian|ubuntu|fedora|rhel|centos)\b.*/, ""),
    }),
    restrictOomScoreAdj: assignments(files["config.toml"]).restrict_oom_score_adj === "true" || undefined,
    proxy: { http, https, noProxy: NO_PROXY?.split(",").slice(3) },
    ...registryOptions(files),
  };
  return withoutDefaults(options, defaultRepositories);
}

function registryOptions(files: Texts): Json {
  const registryMirrors: Record<string, string> = {};
  const registries = (files.mirrors?.match(/.+(?=\/hosts\.toml$)/gm) ?? []).map((host) => {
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
      skipVerify: skip_verify && true,
    });
  });
  return { registryMirrors, registries: registries.filter((each) => Object.keys(each).length > 1) };
}
