import { expect, test } from "vitest";
import { phases } from "../../../../cli/restore/phases";
import { textOf } from "../../../support/docs";

test("the command and its script have the same phases", () => {
  const defined = textOf("cli/restore/restore.sh").match(/(?<=^phase_)\w+(?=\(\))/gm);
  expect(defined?.map((name) => name.replaceAll("_", "-")).sort()).toEqual([...phases].sort());
});
