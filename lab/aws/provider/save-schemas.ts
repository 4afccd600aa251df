// Saves each schema of the Terraform provider as a file, because the provider needs seconds to send all of them.

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { folder, startTerraformProvider } from "./terraform";

type Schemas = Record<string, { block: object }>;

async function main(): Promise<void> {
  const call = await startTerraformProvider();
  const all = await call<{ provider: Schemas[string] } & Record<`${"resource" | "dataSource"}Schemas`, Schemas>>(
    "GetSchema",
    {},
  );
  const kinds = { provider: { aws: all.provider }, resource: all.resourceSchemas, data: all.dataSourceSchemas };
  const readable = (key: string, value: Uint8Array): unknown => (key === "type" ? `${Buffer.from(value)}` : value);
  for (const [kind, schemas] of Object.entries(kinds)) {
    mkdirSync(join(folder, kind));
    for (const [type, { block }] of Object.entries(schemas))
      writeFileSync(join(folder, kind, type), JSON.stringify(block, readable));
  }
  process.exit(0);
}

void main();
