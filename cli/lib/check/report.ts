import { printable } from "../output";
import { runStep } from "../ssh/run-step";
import { isProxied } from "../ssh/ssh";
import { prepareInput } from "./input";
import { type CheckProblem, findProblems } from "./problems";
import { checkStackSize } from "./stack-size";
import type { Target } from "./target";

/** The JSON output of `kubeadm-ha check`. */
export interface CheckReport {
  /** Whether no problem is an error. */
  ok: boolean;
  /** The names of the checked machines. */
  machines: string[];
  problems: CheckProblem[];
}

/** The time limit for one machine in seconds, including the time to connect. */
const limit = 25;

export async function checkMachines(target: Target): Promise<CheckReport> {
  const { machines, mask } = target;
  const from = Date.now() / 1000;
  const answers = await runStep(machines, {
    kind: "checkMachine",
    input: prepareInput(target),
    deadline: limit,
    limit,
  });
  const results = machines.map(({ name, ssh }, i) => ({ ...printable(answers[i]), name, proxied: isProxied(ssh) }));
  const problems: CheckProblem[] = findProblems(results, { from, to: Date.now() / 1000 }).map((each) => ({
    ...each,
    found: mask(each.found),
    expected: each.expected && mask(each.expected),
    fix: mask(each.fix),
  }));
  problems.push(...(await checkStackSize(machines)));
  return {
    ok: problems.every(({ severity }) => severity !== "error"),
    machines: machines.map(({ name }) => name),
    problems,
  };
}

export function reportText({ machines, problems }: CheckReport): string {
  const paragraphs = problems.map(
    ({ machine, check, severity, found, expected, fix }) =>
      `${severity}: ${machine} (${check}): ${found}\n${expected ? `  expected: ${expected}\n` : ""}  to do: ${fix}\n\n`,
  );
  const count = (wanted: CheckProblem["severity"]): string => {
    const { length } = problems.filter(({ severity }) => severity === wanted);
    return `${length} ${wanted}${length === 1 ? "" : "s"}`;
  };
  return `${paragraphs.join("")}Checked ${machines.length} machines: ${count("error")}, ${count("warning")}.\n`;
}
