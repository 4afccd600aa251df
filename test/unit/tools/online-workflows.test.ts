import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { FileServer, loopbackOnly } from "../../support/bundle/file-server";
import { cloudImages } from "../../support/bundle/releases";
import { textOf } from "../../support/docs";
import { root } from "../../support/place";
import { output } from "../../support/process";
import { Sandbox } from "../../support/shell/sandbox";

const jobs = (workflow) => parse(textOf(`.github/workflows/${workflow}.yml`)).jobs;

test.each<{ system: string; image: string }>(jobs("first-run")["first-run"].strategy.matrix.include)(
  "first-run downloads the image of $system",
  async ({ image }) => {
    const server = new FileServer();
    await server.start();
    onTestFinished(() => server.stop());
    server.publish(cloudImages);
    const sandbox = new Sandbox({
      // Runs only curl, and keeps its output in the sandbox.
      sudo: `[ "$1" != curl ] || "\${@/#\\/var\\/lib\\/libvirt\\/images/$there}"`,
      ssh: "",
    });
    sandbox.write(".curlrc", server.curlrc);
    const PATH = `${join(sandbox.there, "bin")}:${process.env.PATH}`;
    const env = { ...loopbackOnly, PATH, HOME: sandbox.there, RUNNER_TEMP: sandbox.there, SHLVL: "1" };
    await output([join(root, ".github/first-run-machines.sh"), image], { env });
    expect(sandbox.read("base.qcow2")).toBe(`the image ${image.replace("https://", "")}`);
  },
);

test("the suites run as root, but with the Rust toolchain of the runner's user", () => {
  const sandbox = new Sandbox({
    sudo: 'env -i HOME=/root "PATH=$PATH" "$@"',
    // cargo is rustup's proxy, which looks for its toolchains here.
    make: `echo "\${RUSTUP_HOME:-$HOME/.rustup}"`,
  });
  const { run } = jobs("suites").suite.steps.at(-1);
  const env = { HOME: "/home/runner", SUITE: "readme-rust" };
  expect(sandbox.run(["-ec", run], { env, timeout: 30_000 }).stdout).toBe("/home/runner/.rustup\n");
});
