// Writes the plan to the summary of the workflow run. Also reports it in an issue if DRIFT is true, or otherwise in a
// pull request comment if PULL_REQUEST is set.
//
//   say.mjs STACK DIRECTORY       DIRECTORY: the output directory of preview.sh

import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { splitDiagnostics } from "./diagnostics.mjs";
import { bodyOf, errorSection, GitHub, outputSection } from "./report.mjs";

const [stack, directory] = process.argv.slice(2);
const { DRIFT, PULL_REQUEST, TOKEN: token, ...env } = process.env;
const read = (file) => readFileSync(join(directory, file), "utf8");
const plan = read("plan.md");
const { errors, others } = splitDiagnostics(read("diagnostics.txt"));
const details = [...others, read("details.txt")].join("\n");
// GitHub discards a summary that is larger than 1 MiB.
const summary = `## ${stack}\n\n${errorSection(errors)}${plan}\n${outputSection(details, 200_000)}`;
appendFileSync(env.GITHUB_STEP_SUMMARY, summary);

const repository = env.GITHUB_REPOSITORY;
const run = `${env.GITHUB_SERVER_URL}/${repository}/actions/runs/${env.GITHUB_RUN_ID}`;
const report = { errors, plan, details, run };
const github = new GitHub({ api: env.GITHUB_API_URL, repository, token });
if (DRIFT === "true") {
  const marker = `<!-- kubeadm-ha: drift of ${stack} -->`;
  const title = `Drift detected: stack ${stack} differs from the main branch`;
  const differs = errors.length > 0 || plan.trim() !== "Nothing changes.";
  await github.issue(marker, title, differs ? bodyOf({ marker, title, ...report }) : undefined);
} else if (PULL_REQUEST) {
  const marker = `<!-- kubeadm-ha: preview of ${stack} -->`;
  await github.comment(PULL_REQUEST, marker, bodyOf({ marker, title: `Plan for ${stack}`, ...report }));
}
