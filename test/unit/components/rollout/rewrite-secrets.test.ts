import { expect, test } from "vitest";
import { own } from "../../../support/shell/own";
import { shell } from "../../../support/shell/shell";

const functions = ["rewrite_batch", "has_space", "rewrite_stale"].map((name) =>
  own("rollout/rewrite-secrets.sh", name),
);

/**
 * Rewrites 120 Secrets. `used` is an expression for the percentage of etcd's quota in use at the time `now`, or 0 for
 * an error.
 */
function rewrite(response: string, used = "10") {
  const now = "now=$(<$there/input/now)";
  const { status, stderr, read } = shell(
    `${functions.join("\n")}
    sleep() { SECONDS=$((SECONDS + 100)); echo $SECONDS >$INPUT/now; }
    kube_use $INPUT/admin.conf
    STALE=$INPUT/stale; seq -f a/s-%g 120 >$STALE; rewrite_stale`,
    {
      libraries: ["shell/kube/api", "shell/kube/explain", "shell/kube/encryption"],
      input: { response, now: "0\n", "admin.conf": "server: https://a:6443\n", "etcd-endpoints": "https://a:2379\n" },
      programs: {
        etcdctl: `${now}; ((${used})) && printf '"DBSizeInUse" : %s\\n"DBSizeQuota" : 100\\n' $((${used}))`,
        curl: `${now}; echo "$now \${*: -1}" >>$there/requests; cat $there/input/response`,
      },
    },
  );
  return { status, stderr, requests: read("requests") };
}

test("patches each Secret once, and ignores a Secret that was deleted meanwhile", () => {
  const { status, requests } = rewrite("{}\n200 url\n{}\n404 url\n");
  expect(status).toBe(0);
  expect(requests.match(/a\/secrets\/s-\d+/g)).toEqual(Array.from({ length: 120 }, (_, i) => `a/secrets/s-${i + 1}`));
});

test.each([
  ["the old revisions nearly fill etcd", 95],
  ["no member reports its size", 0],
])("waits while %s", (_, used) => {
  expect(rewrite("200 url\n", `now < 300 ? ${used} : 50`)).toMatchObject({
    status: 0,
    requests: expect.stringMatching(/^300 /),
  });
});

test("names the Secret and the webhook that rejects it", () => {
  const body = JSON.stringify({ kind: "Status", status: "Failure", message: "failed calling webhook policy" });
  expect(rewrite(`${body}\n500 /api/v1/namespaces/a/secrets/s-1\n`).stderr).toMatch(
    /error: stopped .*a\/secrets\/s-1: .*webhook policy/,
  );
});
