// Posts a plan on GitHub as a pull request comment or an issue. A later run finds the post by its marker and updates
// it.

/** GitHub's maximum length for the body of a comment or an issue. */
const limit = 65_536;

/**
 * Builds a body with the errors, the plan and Pulumi's output. If the body is too long, the middle of Pulumi's output
 * is removed. The plan is never truncated: if it does not fit, the body links to the workflow run instead.
 *
 * @param {{ marker: string, title: string, errors: string[], plan: string, details: string, run: string }} text
 *   `run` is the URL of the workflow run.
 */
export function bodyOf({ marker, title, errors, plan, details, run }) {
  const head = `${marker}\n## ${title}\n\n${errorSection(errors)}`;
  const output = outputSection(details, limit - head.length - plan.length);
  if (output === undefined)
    return `${head}The plan is too long to show here. See the summary of [the workflow run](${run}).\n`;
  return `${head}${plan}${output}`;
}

/** Formats Pulumi's output as a collapsed section of at most `length` characters. Undefined if nothing fits. */
export function outputSection(details, length) {
  const fence = fenceFor(details);
  const around = (text) => `\n<details><summary>Pulumi output</summary>\n\n${fence}\n${text}\n${fence}\n\n</details>\n`;
  const available = length - around("").length;
  return available < 0 ? undefined : around(shortened(details, available));
}

/** Formats Pulumi's errors as a code block. Empty if there are none. */
export function errorSection(errors) {
  if (errors.length === 0) return "";
  const text = shortened(errors.join("\n\n"), 10_000);
  const fence = fenceFor(text);
  return `${fence}\n${text}\n${fence}\n\n`;
}

/** Returns a fence that is longer than any run of backticks in the text, so the text cannot close its code block. */
function fenceFor(text) {
  return "`".repeat(Math.max(3, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length + 1)));
}

/** Removes the middle of a text that is longer than `available` characters. */
function shortened(text, available) {
  if (text.length <= available) return text;
  const note = "\n\n… output truncated; the log of the workflow run has all of it …\n\n";
  const half = Math.floor((available - note.length) / 2);
  return half < 0 ? "" : text.slice(0, half) + note + text.slice(text.length - half);
}

/** A client for the GitHub REST API of one repository. */
export class GitHub {
  /** @param {{ api: string, repository: string, token: string }} where */
  constructor({ api, repository, token }) {
    this.base = `${api}/repos/${repository}`;
    this.headers = { authorization: `Bearer ${token}`, accept: "application/vnd.github+json" };
  }

  /** Updates the pull request comment that has the marker, or creates the comment. */
  async comment(number, marker, body) {
    const earlier = await this.find(`/issues/${number}/comments`, marker);
    if (earlier) return this.ask("PATCH", `/issues/comments/${earlier.id}`, { body });
    return this.ask("POST", `/issues/${number}/comments`, { body });
  }

  /** Updates the open issue that has the marker, or creates the issue. If `body` is undefined, closes the issue. */
  async issue(marker, title, body) {
    const open = await this.find("/issues?state=open", marker);
    if (open)
      return this.ask("PATCH", `/issues/${open.number}`, body === undefined ? { state: "closed" } : { title, body });
    return body === undefined ? undefined : this.ask("POST", "/issues", { title, body });
  }

  /** Searches all pages for the first comment or issue that starts with the marker. */
  async find(path, marker) {
    for (let page = 1; ; page++) {
      const found = await this.ask("GET", `${path}${path.includes("?") ? "&" : "?"}per_page=100&page=${page}`);
      // Match only posts by bots, because a person may quote the marker.
      const own = found.find(({ body, user }) => user?.type === "Bot" && body?.startsWith(marker));
      if (own || found.length < 100) return own;
    }
  }

  async ask(method, path, body) {
    const response = await fetch(this.base + path, {
      method,
      headers: this.headers,
      body: body && JSON.stringify(body),
    });
    if (!response.ok)
      throw new Error(`GitHub returned status ${response.status} for ${method} ${path}: ${await response.text()}`);
    return response.json();
  }
}
