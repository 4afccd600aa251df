import { generateKeyPairSync } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import type { Issuer } from "../../support/cluster/issuer";
import type { Any, Lab } from "../../support/cluster/lab";
import { type Ended, poll, run } from "../../support/process";
import { nobody, privilegedPod } from "../cluster/hardening";
import { speak } from "../cluster/security";

/** Returns non-default security settings. `issuer` is the OIDC provider, and must already be running. */
export function chosen(issuer: Issuer): object {
  return {
    oidc: {
      issuerUrl: issuer.url,
      clientId: "kubernetes",
      groupsClaim: "groups",
      requiredClaims: { hd: "example.com" },
      caCertificate: issuer.certificate,
    },
    podSecurity: { enforce: "baseline", exemptNamespaces: ["legacy"] },
    audit: { maxSize: 1, maxBackups: 2 },
    anonymousPaths: ["/version"],
    tlsMinVersion: "TLS1.3",
  };
}

/** Tests a cluster that uses the non-default security settings returned by `chosen()`. */
export function heedsSettings(lab: Lab, issuer: Issuer): void {
  const anna = { aud: "kubernetes", sub: "anna", groups: ["operators"], hd: "example.com" };

  test("authenticates an OIDC user with the prefixed username and groups", async () => {
    // Each API server fetches the provider's keys in the background, and the last API server has only just started.
    await poll("the API servers to fetch the OIDC provider's keys", 60, async () => {
      for (let i = 0; i < 6; i++) {
        const { status, output } = await whoami(lab, issuer.token(anna));
        expect(status, output).toBe(0);
        expect(JSON.parse(output).status.userInfo).toMatchObject({
          username: "oidc:anna",
          groups: ["oidc:operators", "system:authenticated"],
        });
      }
    });
  });

  test.each([
    ["for a different client", () => issuer.token({ ...anna, aud: "wiki" })],
    ["with the wrong value in a required claim", () => issuer.token({ ...anna, hd: "example.org" })],
    ["that has expired", () => issuer.token({ ...anna, exp: Math.floor(Date.now() / 1000) - 60 })],
    ["from a different issuer", () => issuer.token({ ...anna, iss: "https://login.example.com" })],
    ["signed with a different key", () => issuer.token(anna, generateKeyPairSync("ec", { namedCurve: "P-256" }))],
  ])("rejects a token %s", async (_, token) => {
    const { status, output } = await whoami(lab, token());
    expect(status).not.toBe(0);
    expect(output).toContain("Unauthorized");
  });

  test("rejects a privileged pod, except in exempt namespaces", async () => {
    await lab.kubectl(["create", "namespace", "legacy"]);
    const refused = await privilegedPod(lab, "default");
    expect(refused.status).not.toBe(0);
    expect(refused.output).toContain('violates PodSecurity "baseline:latest": privileged');
    for (const namespace of ["legacy", "kube-system"])
      await poll(`${namespace} to get its service account and admit the pod`, 20, async () => {
        const { status, output } = await privilegedPod(lab, namespace);
        expect(status, output).toBe(0);
      });
  });

  test("allows anonymous requests to a path in anonymousPaths, but not to other paths", async () => {
    expect(await lab.request("/version", 5_000, nobody)).toBe(200);
    expect(await lab.request("/version/", 5_000, nobody)).toBe(401);
    expect(await lab.request("/api", 5_000, nobody)).toBe(401);
  });

  test("every server rejects TLS versions older than 1.3", async () => {
    await speak(lab, ["protocol version", "protocol version", "protocol version", "TLSv1.3"]);
  });

  test("rotates the audit log at maxSize and keeps maxBackups old files", async () => {
    // An audit event contains the full URL, so three requests with this long URL fill one log file. Each of the three
    // API servers receives 16 of the 48 requests.
    const path = `/api/v1/namespaces/default?${"x".repeat(350_000)}`;
    const directory = "/var/log/kubernetes/audit";
    await poll("two rotated audit logs on each control-plane node", 60, async () => {
      for (let i = 0; i < 48; i++) expect(await lab.request(path, 10_000)).toBe(200);
      for (const machine of lab.controlPlanes)
        expect(await lab.on(machine, `cd ${directory}; stat -c %a audit-*.log`), machine).toBe("600\n600\n");
    });
  });
}

/** Runs `kubectl auth whoami` with the token as the only credential. */
function whoami(lab: Lab, token: string): Promise<Ended> {
  const kubeconfig = parse(readFileSync(lab.kubeconfig, "utf8"));
  const file = `${lab.kubeconfig}-of-a-user`;
  const users = kubeconfig.users.map(({ name }: Any) => ({ name, user: { token } }));
  writeFileSync(file, stringify({ ...kubeconfig, users }), { mode: 0o600 });
  return run(lab.kubectlCommand(["--kubeconfig", file, "auth", "whoami", "-o", "json"]));
}
