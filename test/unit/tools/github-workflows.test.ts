import { expect, test } from "vitest";
import { parse } from "yaml";
import { textOf } from "../../support/docs";
import { root } from "../../support/place";
import { Sandbox } from "../../support/shell/sandbox";

const jobs = (workflow) => parse(textOf(`.github/workflows/${workflow}.yml`)).jobs;

/** Runs the shell steps of a job as GitHub does, with fake binaries. */
function run({ steps }, env) {
  const sandbox = new Sandbox({ pulumi: 'echo "$*" >>$there/calls' });
  const script = [`cd ${sandbox.there}`, ...steps.flatMap((step) => step.run ?? [])].join("\n");
  const { status, read } = sandbox.run(["-ec", script], { env: { GITHUB_OUTPUT: "output", ...env }, timeout: 30_000 });
  return { status, read };
}

test("the setup needs a backend, and selects the organization", () => {
  const { runs } = parse(textOf(".github/actions/pulumi/action.yml"));
  expect(run(runs, { PULUMI_BACKEND_URL: "", PULUMI_ACCESS_TOKEN: "" }).status).toBe(1);
  expect(run(runs, { PULUMI_ACCESS_TOKEN: "x", PULUMI_ORGANIZATION: "acme" }).read("calls")).toContain(
    "--default-org acme",
  );
});

test("the scheduled workflow has a job for each suite", () => {
  const { read } = run({ steps: [{ run: `ln -s '${root}/test' test` }, ...jobs("suites").list.steps] }, {});
  expect(JSON.parse(read("output").replace("suites=", ""))).toEqual(textOf("test/suites.txt").match(/^[a-z]\S+/gm));
});
