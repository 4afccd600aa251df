import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { isHealthy, succeeds } from "../support/cluster/command";
import { trafficDuring } from "../support/cluster/traffic";
import { kubernetes } from "../support/place";
import { output, poll, Running } from "../support/process";
import { AwsLab } from "./aws/aws-lab";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// A cluster behind a Network Load Balancer that reacts as slowly as users have measured on AWS.

const lab = new AwsLab("aws-upgrade");
const previous = "1.36.8";

beforeAll(async () => {
  await provideVersions(previous);
  await lab.begin();
  lab.configure({
    "lab:aws": { registrationDelay: 60, propagationDelay: 40 },
    machines: { workerPools: [] },
    cluster: { kubernetesVersion: previous },
  });
  await lab.up();
}, 4_000_000);
afterAll(() => lab.end());

test("an upgrade refuses no connection", async () => {
  lab.configure({ cluster: { kubernetesVersion: kubernetes } });
  const update = async () => expect(await lab.up()).not.toContain("connections to the endpoint failed");
  const { lost, failed, repeated } = await trafficDuring(lab, update, { again: true });
  expect({ lost, failed }).toEqual({ lost: [], failed: [] });
  // etcd may drop a write during a leader change, which is a timeout or an HTTP status.
  expect(repeated.filter((error) => / new /.test(error) && !/aborted|status 5/.test(error))).toEqual([]);
  await isOfVersion(lab, kubernetes);
  await isHealthy(lab);
});

test("a drill passes through a tunnel to the internal load balancer", async () => {
  const { resources } = JSON.parse((await lab.pulumi("stack", "export", "--show-secrets")).stdout).deployment;
  const outputsOf = (name) => resources.find(({ urn }) => urn.endsWith(name)).outputs;
  const { bastion, endpoint } = outputsOf(`:kubeadm-ha-${lab.stack}`);
  const key = `${lab.kubeconfig}.key`;
  writeFileSync(key, JSON.parse(outputsOf("-aws-client-key").privateKeyOpenssh.plaintext), { mode: 0o600 });
  const ssh = `ssh -F none -i ${key} -o UserKnownHostsFile=${key}.hosts -o StrictHostKeyChecking=accept-new`;
  const tunnel = new Running(lab.inside(...ssh.split(" "), "-N", "-L", `6443:${endpoint}`, bastion), { deadline: 900 });
  onTestFinished(() => tunnel.crash());
  await poll("the tunnel to open", 30, () => output(lab.inside("curl", "-fsSk", "https://127.0.0.1:6443/readyz")));
  lab.configure({ machines: { apiCidrs: [] }, cluster: { kubeconfigEndpoint: "127.0.0.1" } });
  await lab.up();
  expect(await succeeds(lab, "drill", "--break-this-cluster", "--only", "api-server")).toContain("API server killed");
});
