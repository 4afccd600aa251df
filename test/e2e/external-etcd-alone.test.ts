import { afterAll, beforeAll, expect, test } from "vitest";
import { labInstall } from "../../lab/machines/facts";
import { Lab } from "../support/cluster/lab";
import { labEnvironment, root } from "../support/place";
import { Consumer, compilers } from "../support/pulumi/consumer";
import { provideMachines } from "./static-up/machines";

const lab = new Lab("etcd-alone");
const example = `${root}/examples/external-etcd`;
let project: Consumer;

/** Sets up `examples/external-etcd`, with the lab's etcd binaries instead of a release archive. */
beforeAll(async () => {
  await lab.begin();
  project = new Consumer("external-etcd", await labEnvironment(lab.stack));
  await project.install(...compilers);
  lab.configure({ machines: { controlPlanes: [...lab.configured.controlPlanes, lab.another("spare", 14)] } });
  await provideMachines(lab, []);
  project.copy(example, ".");
  const program = await project.run(["cat", "index.ts"]);
  const install = /install: \{[\s\S]*?\n {2}\},/;
  expect(program).toMatch(install);
  project.write("index.ts", program.replace(install, 'install: config.requireObject("install"),'));
  await project.stack("test", { machines: lab.configured.controlPlanes.slice(0, 3), install: labInstall(lab.facts) });
  await project.secret("sshPrivateKey", lab.config.sshPrivateKey ?? "");
});
afterAll(async () => {
  project.end();
  await lab.end();
});

/** Runs etcdctl with the endpoints and credentials that the example exports, as a user's API server would connect. */
async function etcdctl(...words: string[]): Promise<string> {
  const outputs = JSON.parse(await project.does("stack", "output", "--json", "--show-secrets"));
  const file = (name: string, text: string) => `cat >/run/${name} <<'PEM'\n${text.trimEnd()}\nPEM\n`;
  return lab.on(
    "cp-1",
    `umask 077
     ${file("ca.pem", outputs.caCertificate)}${file("client.pem", outputs.clientCertificate)}
     ${file("client.key", outputs.clientKey)}
     etcdctl --endpoints=${outputs.endpoints.join(",")} --cacert=/run/ca.pem --cert=/run/client.pem \
       --key=/run/client.key ${words.join(" ")}`,
  );
}

test("creates three etcd members that accept the exported client certificate", async () => {
  await project.up();
  expect((await etcdctl("endpoint", "health")).match(/is healthy/g) ?? []).toHaveLength(3);
  await etcdctl("put", "key", "value");
  expect(await etcdctl("get", "key", "--print-value-only")).toBe("value\n");
});

test("does not install Kubernetes on the etcd machines", async () => {
  expect(await lab.on("cp-1", "ls /etc/kubernetes; command -v kubelet kubeadm || true")).toBe("pki\n");
});

test("rolls out a changed etcd option to every member without a Kubernetes cluster", async () => {
  const program = await project.run(["cat", "index.ts"]);
  project.write(
    "index.ts",
    program.replace("machines:", "etcd: { heartbeatInterval: 200, electionTimeout: 2000 },\n  machines:"),
  );
  await project.does("up", "--yes", "--skip-preview");
  for (const machine of lab.controlPlanes)
    expect(await lab.on(machine, "tr '\\0' '\\n' </proc/$(pgrep -x etcd)/cmdline")).toContain(
      "--heartbeat-interval=200",
    );
  expect(await etcdctl("get", "key", "--print-value-only")).toBe("value\n");
});

test("moves a running member to a new machine, and resets the old machine", async () => {
  const [, former, , spare] = lab.configured.controlPlanes;
  for (const key of ["address", "hostKey"])
    await project.does("config", "set", "--path", `machines[1].${key}`, spare[key]);
  const begun = Date.now();
  const { status, output } = await project.pulumi("up", "--yes", "--skip-preview");
  console.log(`a running member of an external etcd was replaced in ${Math.round((Date.now() - begun) / 1000)} s`);
  expect(status, output).toBe(0);
  expect(output).toContain("cp-2 has left etcd");
  const list = await etcdctl("member", "list");
  expect(list.match(/, started, cp-[123], .*, false$/gm), list).toHaveLength(3);
  expect(list).toContain(`https://${spare.address}:2380`);
  expect(list).not.toContain(`https://${former.address}:2380`);
  expect((await etcdctl("endpoint", "health")).match(/is healthy/g) ?? []).toHaveLength(3);
  expect(await etcdctl("get", "key", "--print-value-only")).toBe("value\n");
  expect(
    await lab.on("cp-2", "ls -A /var/lib/etcd /etc/kubernetes 2>/dev/null || true; pgrep -x etcd || true"),
  ).not.toMatch(/member|pki|\d/);
  await project.does("preview", "--expect-no-changes");
});
