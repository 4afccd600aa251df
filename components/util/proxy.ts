import { isHttpAddress } from "./addresses";
import { checks, type Problem } from "./problems";
import { quote } from "./shell-words";

/**
 * The HTTP proxies that machines use to download software and that containerd uses to pull images. kubeadm and the
 * control-plane components do not use them.
 */
export interface ProxyOptions {
  /**
   * The proxy for `http://` URLs, for example `http://proxy.example.com:3128`. It must not contain credentials, because
   * every user on the machines could read them.
   * @default No proxy is used.
   */
  http?: string;
  /**
   * The proxy for `https://` URLs, for example `http://proxy.example.com:3128`. It must not contain credentials.
   * @default No proxy is used.
   */
  https?: string;
  /**
   * Hosts, domains and CIDRs to connect to directly, without the proxy. `localhost`, `127.0.0.1` and `::1` are always
   * included.
   * @default No additional hosts.
   */
  noProxy?: string[];
}

/** Validates the proxy options, and reports problems under `path`. */
export function proxyProblems(proxy: ProxyOptions | undefined, path: string): Problem[] {
  const { problems, check } = checks(`${path}.`);
  for (const key of ["http", "https"] as const) {
    const address = proxy?.[key];
    if (address === undefined) continue;
    check(
      isHttpAddress(address),
      key,
      `"${address}" is not an HTTP or HTTPS URL; example: http://proxy.example.com:3128`,
    );
    check(
      !/^\w+:\/\/[^/]*@/.test(address),
      key,
      `"${address}" contains credentials, which every user on the machines could read; use a proxy that does not ` +
        "require authentication",
    );
  }
  proxy?.noProxy?.forEach((host, i) => {
    check(/^[^\s,'"\\]+$/.test(host), `noProxy[${i}]`, `"${host}" is not a single host, domain or CIDR`);
  });
  return problems;
}

/** The proxy variables for commands that download software, as shell `export` lines. */
export function proxyEnvironment(proxy: ProxyOptions): string {
  // The cloud metadata service provides the machine's credentials and answers only the machine itself, so it must
  // bypass the proxy.
  const noProxy = ["169.254.169.254", ...(proxy.noProxy ?? [])];
  // curl reads only the lowercase http_proxy, and some other tools read only the uppercase names.
  const lines = proxyVariables({ ...proxy, noProxy }).flatMap(([name, value]) => [
    [name.toLowerCase(), value],
    [name, value],
  ]);
  return lines.map(([name, value]) => `export ${name}=${quote(value)}\n`).join("");
}

/** The input files that pass the proxy settings to a step's script, keyed by path. */
export function proxyFiles(proxy?: ProxyOptions): Record<string, string> {
  return proxy ? { "proxy.env": proxyEnvironment(proxy) } : {};
}

/** The proxy variables as a systemd drop-in. */
export function proxyUnit(proxy: ProxyOptions): string {
  return `[Service]\n${proxyVariables(proxy)
    // systemd treats a single percent sign as the start of a specifier.
    .map(([name, value]) => `Environment="${name}=${value.replaceAll("%", "%%")}"\n`)
    .join("")}`;
}

function proxyVariables({ http, https, noProxy = [] }: ProxyOptions): [string, string][] {
  const all: [string, string | undefined][] = [
    ["HTTP_PROXY", http],
    ["HTTPS_PROXY", https],
    ["NO_PROXY", ["localhost", "127.0.0.1", "::1", ...noProxy].join(",")],
  ];
  return all.filter((pair): pair is [string, string] => pair[1] !== undefined);
}
