/** Rewrites the generated tables of the reference: node scripts/manual/write.ts */

import { readFileSync, writeFileSync } from 'node:fs';
import { Declarations } from './declarations.ts';
import { PAGES, refreshTables } from './pages.ts';

const declarations = new Declarations();
try {
  for (const page of PAGES) writeFileSync(page, refreshTables(readFileSync(page, 'utf8'), declarations));
} finally {
  declarations.close();
}
