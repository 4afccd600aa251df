import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

const [own, other, refused] = [0, 90, 35];

/** Each list has curl's exit statuses in one stage of a restart. Its last status repeats. */
function restart(before, stopped, after) {
  const stage = (statuses) => `printf '%s\\n' ${statuses.join(" ")} >$there/answers`;
  return shell(
    `kube_use $INPUT/admin.conf; DEADLINE=3600
    ${stage(before)}; endpoint_record; ${stage(stopped)}; endpoint_check_stopped; ${stage(after)}; endpoint_await cp-1
    echo "left: $(cat $there/answers)"`,
    {
      libraries: ["shell/kube/endpoint"],
      input: { "admin.conf": "server: https://api.example.com:6443\n" },
      env: { PAUSE: "60" },
      programs: {
        openssl: "true",
        sleep: "true",
        curl: `read -r status <$there/answers; sed -i '1{$!d}' $there/answers; exit $status`,
      },
    },
  );
}

test("waits until the load balancer uses the restarted API server", () => {
  expect(restart([other, own], [other], [other, other, own])).toMatchObject({ status: 0, stdout: "left: 0\n" });
});

test("fails if the load balancer never uses it again", () => {
  expect(restart([other, own], [other], [other]).stderr).toMatch(
    /error: .*load balancer to use the API server on cp-1/,
  );
});

test.each([own, other, refused])("expects nothing of an endpoint whose answer is always %d", (answer) => {
  expect(restart([answer], [refused], [other])).toMatchObject({ status: 0, stdout: "left: 90\n" });
});

test("warns if the load balancer still used the API server after it had stopped", () => {
  expect(restart([own, other], [other, refused], [own]).stdout).toMatch(/warning: .*shutdown-delay-duration/);
});
