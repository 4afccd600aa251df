import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Reporter, TestModule } from "vitest/node";

type Errors = readonly { message?: string }[];

/** The name of a failure, followed by the last 40 lines of its errors. */
function failure(name: string, errors: Errors = []): string {
  const lines = errors.flatMap(({ message = "" }) => message.trimEnd().split("\n")).slice(-40);
  return [`FAILED ${name}`, ...lines.map((line) => `  ${line}`)].join("\n");
}

/**
 * A vitest reporter that prints skipped tests, failures and the line `N passed, N failed`. The script test/run adds up
 * several vitest runs. When that script sets `KUBEADM_HA_RESULTS`, the failures and totals are written to that folder
 * instead.
 */
export default class Totals implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], errors: Errors): void {
    let passed = 0;
    const failures = errors.map((error) => failure("outside of any test", [error]));
    const skipped: string[] = [];
    for (const module of modules) {
      const file = module.relativeModuleId;
      for (const test of module.children.allTests()) {
        const result = test.result();
        if (result.state === "passed") passed++;
        if (result.state === "failed") failures.push(failure(`${file} > ${test.fullName}`, result.errors));
        if (result.state === "skipped" && result.note) skipped.push(`skipped: ${test.fullName} (${result.note})`);
      }
      // Also report failed imports and hooks, which vitest does not attribute to any test.
      const hookErrors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
      if (hookErrors.length > 0) failures.push(failure(file, hookErrors));
    }
    const text = (lines: string[]) => lines.map((line) => `${line}\n`).join("");
    const results = process.env.KUBEADM_HA_RESULTS;
    if (results) {
      writeFileSync(join(results, "totals"), `${passed} ${failures.length}\n`);
      writeFileSync(join(results, "failures.txt"), text(failures));
    }
    const summary = results ? [] : [...failures, `${passed} passed, ${failures.length} failed`];
    process.once("exit", () => process.stdout.write(text([...skipped, ...summary])));
  }
}
