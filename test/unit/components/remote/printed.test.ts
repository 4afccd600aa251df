import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { printed } from "../../../../components/remote/run-on";

test("ignores a login shell's greeting before a step's output", async () => {
  const read = (text: string) =>
    new Promise((resolve) => printed({ stdout: pulumi.output(text) }, "apiVersion:").apply(resolve));
  expect(await read("Welcome to cp-1!\n\napiVersion: v1\nkind: Config\n")).toBe("apiVersion: v1\nkind: Config\n");
  expect(await read("apiVersion: v1\n")).toBe("apiVersion: v1\n");
});
