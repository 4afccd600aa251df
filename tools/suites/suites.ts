/** A test suite, as test/suites.txt describes it. */
export interface Suite {
  name: string;
  /** The paths of the test files. */
  files: string[];
  /** The files, and the folders with a trailing slash, that the suite is the test of. */
  entryPoints: string[];
}

/** Parses test/suites.txt. Throws on a line that it does not understand. */
export function parseSuites(text: string): Suite[] {
  const suites: Suite[] = [];
  for (const [index, line] of text.split("\n").entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [first, ...words] = line.trim().split(/\s+/);
    const suite = suites.at(-1);
    if (/^[a-z]/.test(line))
      suites.push({ name: first, files: words.map((word) => `test/${word}.test.ts`), entryPoints: [] });
    else if (suite && first === "covers") suite.entryPoints.push(...words);
    // Only test/run needs these properties.
    else if (!suite || !["lowest", "replaces", "weekly"].includes(first))
      throw new Error(
        `test/suites.txt:${index + 1}: found "${first}"; expected a suite, or covers, lowest, replaces or weekly below a suite`,
      );
  }
  return suites;
}

/** Whether `path` is the file, or a folder (with a trailing slash) that contains it. A folder's README is left out. */
export function contains(path: string, file: string): boolean {
  return path === file || (path.endsWith("/") && file.startsWith(path) && !file.endsWith("/README.md"));
}
