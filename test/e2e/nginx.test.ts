import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Issuer } from "../support/cluster/issuer";
import { Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { deployEcho, type EchoPod } from "./cluster/echo";
import { usesFamilies } from "./cluster/families";
import { isObserved } from "./cluster/journal";
import { streamsLiveThrough } from "./cluster/streams";
import { chosen, heedsSettings } from "./nginx/security";

// Repeats the HAProxy tests of cluster.test.ts for the features that NGINX supports. Also tests non-default settings
// that cluster.test.ts does not use.
describe("a dual-stack cluster behind NGINX", () => {
  const lab = new Lab("nginx", "lab-dual-stack");
  const families = ["IPv4", "IPv6"];
  const issuer = new Issuer();
  let pods: EchoPod[];

  beforeAll(async () => {
    await lab.begin();
    const [ipv4Subnet] = lab.configured.subnet.split(",");
    await issuer.start(ipv4Subnet.replace(/0\/24$/, "1"));
    lab.configure({ cluster: { security: chosen(issuer), certificates: { keyAlgorithm: "RSA-2048" } } });
    await lab.up();
    pods = await deployEcho(lab, families);
  });
  afterAll(async () => {
    await lab.end();
    await issuer.stop();
  });

  usesFamilies(lab, families, () => pods);

  test("clients can also reach the API over the second address family", async () => {
    const [{ secondAddress: host }] = lab.configured.loadBalancers;
    expect(await lab.request("/readyz", 5_000, { host })).toBe(200);
  });

  test("every certificate uses the configured key algorithm", async () => {
    const each = 'openssl x509 -noout -text -in "$file" | grep -o "Public-Key: .*"';
    const keys = await lab.on(
      "cp-2",
      `for file in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt; do ${each}; done`,
    );
    expect(new Set(keys.trim().split("\n"))).toEqual(new Set(["Public-Key: (2048 bit)"]));
  });

  describe("applies the security settings", () => heedsSettings(lab, issuer));

  isObserved(lab, "nginx", /:6443 200 sent \d+/, "Active connections");

  test("a watch and a log stream survive an NGINX reload", async () => {
    await streamsLiveThrough(lab, pods[0], async () => {
      const workers = await lab.on("lb-1", "pgrep -x nginx");
      const main = () => lab.on("lb-1", "systemctl show --property=MainPID nginx");
      const before = await main();
      await lab.on("lb-1", "echo '# somebody was here' >>/etc/nginx/nginx.conf");
      await lab.up("--replace", await lab.urn("lb-1-configure"));
      expect(await main()).toBe(before);
      await poll("new NGINX worker processes", 10, async () =>
        expect(await lab.on("lb-1", "pgrep -x nginx")).not.toBe(workers),
      );
    });
  });

  test("every request succeeds within 5 s while a control-plane node is down", async () => {
    await lab.kill("cp-2");
    for (let i = 0; i < 30; i++) expect(await lab.request("/api/v1/namespaces/kube-system", 5_000)).toBe(200);
  });
});
