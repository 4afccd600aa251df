import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { clearsigned, sha256, sumLine } from "../../support/bundle/archives";
import { LabHome } from "../../support/lab-home";

const url = "https://vendor.example/v1/tool";
let home: LabHome;

beforeEach(() => {
  home = new LabHome();
});

/**
 * Installs a fake curl that records each request and then runs `lines`. They can use `$mode` (head or get), `$url`, and
 * `$out` (the output file).
 */
function curl(lines: string): void {
  home.program(
    "curl",
    `mode=get out=/dev/stdout
     while [ $# -gt 0 ]; do
       case $1 in -o) out=$2 && shift ;; -*I*) mode=head ;; http*) url=$1 ;; esac
       shift
     done
     echo "$mode $url" >>${join(home.path, "requests")}
     ${lines}`,
  );
}

const requests = () => readFileSync(join(home.path, "requests"), "utf8").trim().split("\n");
const download = `download $CACHE ${url} ${url}.sha256 && echo downloaded || echo failed`;

/** Serves the file `tool` with this checksum file. */
function publish(sums: string): void {
  writeFileSync(join(home.path, "sums"), sums);
  curl("case $mode$url in get*.sha256) cat $HOME/sums >$out ;; get*) echo tool >$out ;; esac");
}

const formats: [string, (content: string) => string][] = [
  ["only the sum", sha256],
  ["sha256sum", (content) => sumLine("tool.sig", "other") + sumLine("tool", content)],
  ["sha256sum --binary", (content) => `${sha256(content)} *tool\n`],
  ["sha256sum ./*", (content) => sumLine("./other-tool", "other") + sumLine("./tool", content)],
  ["shasum ./*", (content) => sumLine("./tool", content, "sha1")],
  ["gpg --clearsign", (content) => clearsigned(sumLine("tool", content))],
];

test.each(formats)("accepts a download whose checksum matches: %s", (_, format) => {
  publish(format("tool\n"));
  expect(home.bash(download)).toBe("downloaded");
  expect(readFileSync(join(home.cache, "tool"), "utf8")).toBe("tool\n");
});

test.each(formats)("a checksum mismatch stops the setup: %s", (_, format) => {
  publish(format("another"));
  expect(() => home.bash(download)).toThrow(/lab: error: checksum mismatch.* is \w{40,}, but .* lists \w{40,}/);
});

test.each(["", "<html>\n", sumLine("other", "tool\n"), sumLine("tool", "tool\n", "md5")])(
  "a checksum file without a usable line stops the setup: %j",
  (sums) => {
    publish(sums);
    expect(() => home.bash(download)).toThrow(/tool.sha256 lists no SHA-256 or SHA-1 checksum for tool/);
  },
);

test("tries a host again after an HTTP error, but tries an unreachable host only once", () => {
  curl("case $url in *vendor*) exit 22 ;; *) exit 6 ;; esac");
  expect(home.bash(`${download}; ${download}`)).toBe("failed\nfailed");
  expect(home.bash("for i in 1 2; do reachable https://silent.example/$i || echo no; done")).toBe("no\nno");
  expect(requests()).toEqual([`head ${url}`, `head ${url}`, "head https://silent.example/1"]);
});

test.each([
  ["the file", "get*.sha256) ;; get*) exit 56 ;;"],
  ["the checksum", "get*.sha256) exit 56 ;; get*) echo tool >$out ;;"],
])("an interrupted download of %s is not fatal, because the binary can be built", (_, cases) => {
  curl(`case $mode$url in ${cases} esac`);
  expect(home.bash(download)).toBe("failed");
  expect(existsSync(join(home.cache, "tool"))).toBe(false);
});

test.each([
  ["200", true],
  ["401", true],
  ["403", false],
  ["000", false],
])("a host that returns HTTP status %s counts as a registry: %s", (status, expected) => {
  curl(`printf ${status}`);
  expect(home.bash("registry vendor.example && echo true || echo false")).toBe(`${expected}`);
});
