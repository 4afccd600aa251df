import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

/** Runs install-etcd.sh. `status` is the exit status of the fake `systemctl is-active etcd`. */
const stage = (status: number) =>
  runStep("host/install-etcd.sh", {
    args: ["archive", "http://packages.test/etcd.tar.gz", "0".repeat(64)],
    files: { "state/etcd": "a member\n" },
    programs: { systemctl: `exit ${status}`, curl: "echo fetched >>$there/calls; exit 1" },
  });

test("leaves the binaries of a running member to the rollout, which checks quorum", () => {
  const { status, stderr, stdout, read } = stage(0);
  expect({ status, calls: read("calls") }).toEqual({ status: 0, calls: "" });
  expect(stderr + stdout).toMatch(/already an etcd member.* rollout/);
});

test("downloads the configured etcd for a member that is down, because no other step can repair it", () => {
  const { status, stderr, read } = stage(3);
  expect({ status, calls: read("calls") }).toEqual({ status: 1, calls: "fetched\n" });
  expect(stderr).toContain("error: cannot download http://packages.test/etcd.tar.gz");
});
