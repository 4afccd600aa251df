import { visible, withoutSecrets } from "../../../components/util/problems";
import { shapeProblems } from "../../../components/util/schema-errors";
import { type Keys, valueAt } from "../../../components/util/tree";
import { semanticProblems } from "../../../stacks/program/checks";
import { configSchema } from "../../../stacks/program/schema";
import { withoutTexts } from "../../../stacks/program/secrets";
import type { StackConfig } from "./config";

/** Returns the errors that a preview would report. */
export function configProblems(given: StackConfig, secrets?: Keys[]): string[] {
  const config = JSON.parse(JSON.stringify({ ...given, "aws:region": undefined }));
  const { data } = configSchema.safeParse(config);
  const problems = data
    ? semanticProblems({ ...data, providers: {} }, ["sshPrivateKey"])
    : shapeProblems(configSchema, config);
  return problems.map(({ path, message }) =>
    visible(`${path}: ${maskSecrets(withoutSecrets(message), config, secrets)}`),
  );
}

export function maskSecrets(message: string, config: StackConfig, secrets: Keys[] = []): string {
  return withoutTexts(
    message,
    secrets.map((keys) => ({ keys, text: `${valueAt(config, keys) ?? ""}` })),
  );
}
