import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { PAGES, replaceTables } from '../../scripts/write-reading-a-report.ts';

test.each(PAGES)(
  '%s lists the same anomalies as the code (else: node scripts/write-reading-a-report.ts)',
  (file, tables) => {
    const page = readFileSync(file, 'utf8');
    expect(page, path.basename(file)).toBe(replaceTables(page, tables()));
  },
);
