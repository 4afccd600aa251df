import { expect, test } from "vitest";
import { labConfig } from "../../../support/fixtures";
import { only, problems } from "../../../support/problems";
import { schedules } from "../../../support/schedules";

const config = (schedule) => ({ ...labConfig, cluster: { ...labConfig.cluster, backup: { schedule } } });

test.each(schedules.valid)("accepts %j", (schedule) => {
  expect(problems(config(schedule))).toEqual([]);
});

test.each([...schedules.invalid, "0 3 1 * 1", "hourly\nUnit=a"])("refuses %j", (schedule) => {
  expect(only(config(schedule))).toMatch(/^cluster.backup.schedule: .*examples/);
});

test.each(Object.entries(schedules.cron))("refuses the cron schedule %j, and suggests %j", (schedule, equivalent) => {
  expect(only(config(schedule))).toContain(`use "${equivalent}"`);
});
