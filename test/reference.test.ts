import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { formatCatalogue } from '../scripts/write-reference.ts';

it('docs/reference/catalogue.md matches the registries (else: node scripts/write-reference.ts)', () => {
  expect(readFileSync(new URL('../docs/reference/catalogue.md', import.meta.url), 'utf8')).toBe(formatCatalogue());
});
