/** Rewrites the generated tables of the reference, and the JSON Schema: node scripts/manual/write.ts */

import { readFileSync, writeFileSync } from 'node:fs';
import { Declarations } from './declarations.ts';
import { buildOutputSchema, SCHEMA_FILE } from './json-schema.ts';
import { PAGES, refreshTables } from './pages.ts';

const declarations = new Declarations();
try {
  for (const page of PAGES) writeFileSync(page, refreshTables(readFileSync(page, 'utf8'), declarations));
  writeFileSync(SCHEMA_FILE, buildOutputSchema(declarations.project));
} finally {
  declarations.close();
}
