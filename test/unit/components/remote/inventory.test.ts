import * as pulumi from "@pulumi/pulumi";
import type { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { expect, test } from "vitest";
import { chooseCluster, listClusters } from "../../../../cli/lib/stack/stack";
import { StackState } from "../../../../cli/lib/stack-state";
import { Inventory } from "../../../../components/remote/inventory";
import { keepSecretInResource } from "../../../../stacks/program/secret-propagation";

/** The key that marks a secret in Pulumi's serialized properties. */
const secret = "4dabf18193072939515e22adb298388d";

const machine = (name: string, address: string) => ({
  name,
  address,
  privateAddress: `10.0.0.${address.split(".")[3]}`,
  ssh: { privateKey: pulumi.secret("KEY"), hostKey: "ssh-ed25519 AAAA", user: "admin" },
});

test.each([
  ["a library", []],
  ["the stack program with a secret setting", [keepSecretInResource([{ keys: ["machines", "user"], text: "admin" }])]],
])("%s stores the machines as one secret output, with no inputs for a preview to show", async (_, transformations) => {
  const newResource = ({ name }: pulumi.runtime.MockResourceArgs) => ({ id: name, state: {} });
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "project", "stack");
  const monitor = pulumi.runtime.getMonitor() as unknown as MockMonitor;
  const sent: Record<string, unknown>[] = [];
  const registerResource = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, callback) => {
    sent.push(request.getObject()?.toJavaScript() ?? {});
    return registerResource(request, callback);
  };
  const registerResourceOutputs = monitor.registerResourceOutputs.bind(monitor);
  monitor.registerResourceOutputs = (request, callback) => {
    sent.push(request.getOutputs()?.toJavaScript() ?? {});
    return registerResourceOutputs(request, callback);
  };
  new Inventory(
    "prod-inventory",
    {
      name: "prod",
      kubernetesVersion: "1.36.3",
      kubeconfig: pulumi.secret("KUBECONFIG"),
      machines: {
        controlPlanes: [machine("cp-1", "192.0.2.11")],
        loadBalancers: [machine("lb-1", "192.0.2.10")],
      },
    },
    { transformations },
  );
  await pulumi.runtime.disconnect();

  const [inputs, outputs] = sent;
  expect(inputs).toEqual({});
  const { [secret]: mark, value } = outputs.cluster as Record<string, unknown>;
  expect(mark).toBeDefined();
  // The format of `pulumi stack export --show-secrets`.
  const urn = "urn:pulumi:prod::site::kubeadm-ha:index:Inventory::prod-inventory";
  const cluster = { [secret]: mark, plaintext: JSON.stringify(value) };
  const state = new StackState({ deployment: { resources: [{ urn, outputs: { cluster } }] } });
  const login = (host: string) => ({
    login: { host, user: "admin", port: 22, privateKey: "KEY", hostKey: "ssh-ed25519 AAAA" },
  });
  expect(listClusters(state)).toEqual([
    {
      name: "prod",
      kubernetesVersion: "1.36.3",
      kubeconfig: "KUBECONFIG",
      machines: [
        { name: "cp-1", role: "control-plane", address: "10.0.0.11", ssh: login("192.0.2.11") },
        { name: "lb-1", role: "load-balancer", address: "10.0.0.10", ssh: login("192.0.2.10") },
      ],
    },
  ]);
});

test("requires --cluster if the stack has several clusters", () => {
  const [blue, green] = ["blue", "green"].map((name) => ({
    name,
    kubernetesVersion: "1.36.3",
    kubeconfig: "",
    machines: [],
  }));
  expect(chooseCluster([blue])).toBe(blue);
  expect(chooseCluster([blue, green], "green")).toBe(green);
  expect(() => chooseCluster([blue, green])).toThrow("--cluster: blue, green");
  expect(() => chooseCluster([blue, green], "red")).toThrow(/no cluster "red".*blue, green/);
});
