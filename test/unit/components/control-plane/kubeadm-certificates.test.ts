import { describe, expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

const folder = "control-plane/kubeadm-certificates";
const apiDown = { curl: "exit 1" };

describe("a machine that cannot run the step changes nothing and passes it to the next machine", () => {
  const kubeadm = "echo $* >>$there/asked";
  test.each([
    ["upload.sh", "has not joined the cluster", {}, {}],
    ["sign-admin.sh", "has no CA key", {}, {}],
    ["sign-admin.sh", "cannot reach a ready API server", apiDown, { "pki/ca.key": "KEY" }],
    ["revoke.sh", "cannot reach a ready API server", apiDown, {}],
  ])("%s, if the machine %s", (script, _, programs: Record<string, string>, files: Record<string, string>) => {
    const input = { "kubeadm.yaml": "", "upload.yaml": "", token: "abcdef" };
    const { status, stdout, stderr, read } = runStep(`${folder}/${script}`, {
      args: ["8760h"],
      input,
      files,
      programs: { kubeadm, ...programs },
    });
    expect({ status, stdout, asked: read("asked") }).toEqual({ status: 75, stdout: "", asked: "" });
    expect(stderr).toMatch(programs === apiDown ? /^.*API readiness check failed.*\n$/ : /^$/);
  });
});

describe("the administrator's kubeconfig", () => {
  const sign = (kubeadm: string) =>
    runStep(`${folder}/sign-admin.sh`, {
      args: ["8760h"],
      input: { "kubeadm.yaml": "" },
      files: { "pki/ca.key": "KEY" },
      programs: { kubeadm },
    });

  test("is the only standard output, and has the configured validity and kubeadm's administrator group", () => {
    const { status, stdout, stderr, read } = sign('echo "$@" >$there/asked; echo a warning >&2; echo kubeconfig');
    expect({ status, stdout, stderr }).toEqual({
      status: 0,
      stdout: "kubeconfig\n",
      stderr: expect.stringMatching(/^signing .*certificate\n$/),
    });
    expect(read("asked")).toMatch(/--org kubeadm:cluster-admins --validity-period 8760h\n$/);
  });

  test("is not printed if signing fails, and the error includes kubeadm's reason", () => {
    const { status, stdout, stderr } = sign("echo no such CA >&2; exit 1");
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
    expect(stderr).toMatch(/^error: .*could not sign.*: no such CA$/m);
  });
});

test("revoke.sh deletes only the bootstrap token, the uploaded certificates and the tokens that own them", () => {
  const { status, read } = runStep(`${folder}/revoke.sh`, {
    input: { token: "abcdef" },
    programs: {
      kubectl: `case "\${*:4}" in
  "-n kube-system get secrets "*) echo -n "bootstrap-token-aaaaaa bootstrap-token-bbbbbb " ;;
  *) echo "\${*:4}" >>$there/changed ;;
esac`,
    },
  });
  expect(status).toBe(0);
  expect(read("changed")).toBe(
    "-n kube-system delete secret --ignore-not-found kubeadm-certs " +
      "bootstrap-token-abcdef bootstrap-token-aaaaaa bootstrap-token-bbbbbb\n",
  );
});

describe("the cluster's CA", () => {
  const createCa = (files: Record<string, string>) =>
    runStep(`${folder}/make-ca.sh`, {
      args: ["cp-1"],
      input: { "kubeadm.yaml": "" },
      files,
      belongs: false,
      programs: { kubeadm: "mkdir -p $there/pki; [ -f $there/pki/ca.crt ] || echo NEW CA >$there/pki/ca.crt" },
    });

  test("is created only once, and its certificate is printed", () => {
    expect(createCa({})).toMatchObject({ status: 0, stdout: "NEW CA\n", stderr: "" });
    expect(createCa({ "pki/ca.crt": "CA\n", "state/authority": "" })).toMatchObject({ status: 0, stdout: "CA\n" });
  });

  test("is restored with the other shared keys if an operator copied them from a backup", () => {
    const { status, stdout, read } = createCa({
      "state/shared/ca.crt": "OLD CA\n",
      "state/shared/etcd/ca.key": "KEY\n",
    });
    expect({ status, stdout }).toEqual({ status: 0, stdout: "OLD CA\n" });
    expect(read("pki/etcd/ca.key")).toBe("KEY\n");
  });

  test("is not created on a machine that has a CA from elsewhere, and that CA is unchanged", () => {
    const { status, stdout, stderr, read } = createCa({ "pki/ca.crt": "CA\n" });
    expect({ status, stdout, ca: read("pki/ca.crt") }).toEqual({ status: 1, stdout: "", ca: "CA\n" });
    expect(stderr).toMatch(/^error: cp-1 already belongs to a cluster .*CA .*not create/m);
  });
});
