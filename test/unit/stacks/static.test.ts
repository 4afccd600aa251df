import { describe, expect, test } from "vitest";
import { sshKey, staticConfig } from "../../support/fixtures";
import { only, problems } from "../../support/problems";
import { problemAt } from "./problem-line";

describe("a bastion for static machines", () => {
  const behind = (proxy: object, more: object = {}) => ({
    ...staticConfig,
    machines: { ...staticConfig.machines, ssh: { user: "admin", proxy } },
    ...more,
  });
  const hostKey = staticConfig.machines.controlPlanes[0].hostKey;

  test("is accepted with the machines' private key or with a separate key", () => {
    expect(problems(behind({ host: "bastion.example.com", hostKey }))).toEqual([]);
    expect(problems(behind({ host: "192.0.2.1", hostKey, user: "jump" }, { sshProxyPrivateKey: sshKey }))).toEqual([]);
  });
  test("is rejected if its host key is missing or invalid", () => {
    expect(only(behind({ host: "192.0.2.1" }))).toEqual(problemAt("machines.ssh.proxy.hostKey", "missing"));
    expect(only(behind({ host: "192.0.2.1", hostKey: "abc" }))).toEqual(
      problemAt("machines.ssh.proxy.hostKey", '"abc"', "not an SSH host public key"),
    );
  });
  test("is required if sshProxyPrivateKey is set", () => {
    expect(only({ ...staticConfig, sshProxyPrivateKey: sshKey })).toEqual(
      problemAt("sshProxyPrivateKey", "is set", "machines.ssh.proxy is not"),
    );
  });
});
