// Saves each schema of the Terraform provider as a file, because the provider needs seconds to send all of them.

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { folder, startTerraformProvider } from "./terraform";

type Schema = { block: object };
type Schemas = { key: string; value: Schema }[];

async function main(): Promise<void> {
  const call = await startTerraformProvider();
  const all = await call<{ provider: Schema } & Record<`${"resource" | "dataSource"}Schemas`, Schemas>>(
    "GetSchema",
    {},
  );
  const kinds = {
    provider: [{ key: "aws", value: all.provider }],
    resource: all.resourceSchemas,
    data: all.dataSourceSchemas,
  };
  const readable = (key: string, value: Uint8Array): unknown => (key === "type" ? `${Buffer.from(value)}` : value);
  for (const [kind, schemas] of Object.entries(kinds)) {
    mkdirSync(join(folder, kind));
    for (const { key, value } of schemas) writeFileSync(join(folder, kind, key), JSON.stringify(value.block, readable));
  }
  process.exit(0);
}

void main();
