import { afterEach, expect, test, vi } from "vitest";
import { checkStackSize } from "../../../../cli/lib/check/stack-size";
import { Sandbox } from "../../../support/shell/sandbox";

afterEach(() => vi.unstubAllEnvs());

test.each([
  ["s3://state", 79, undefined],
  ["s3://state", 80, 100],
  ["file://~", 159, undefined],
  ["file://~", 160, 200],
  ["https://app.pulumi.com/me", 500, undefined],
  [undefined, 80, 100],
])("with the backend %s and %i workers, check warns of the limit %s", async (url, count, limit) => {
  const whoami = url ? `echo '${JSON.stringify({ url })}'` : "exit 255";
  const { there } = new Sandbox({ pulumi: `if [ $1 = version ]; then echo v3.260.0; else ${whoami}; fi` });
  vi.stubEnv("PATH", `${there}/bin:${process.env.PATH}`);
  const workers = Array.from({ length: count }, (_, i) => ({ name: `w-${i + 1}`, role: "worker" as const }));
  const warning = { machine: `w-${count}`, severity: "warning", expected: expect.stringContaining(`${limit} workers`) };
  expect(await checkStackSize([{ name: "cp-1", role: "control-plane" }, ...workers])).toMatchObject(
    limit ? [warning] : [],
  );
});
