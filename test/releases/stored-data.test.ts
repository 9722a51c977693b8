import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openBundle } from '../../history/bundle/bundle.ts';
import { upgradeRegression } from '../../history/upgrade/regression.ts';
import { entrySchema } from '../../series/corpus/corpus.ts';
import { FORMATS } from './formats.ts';
import { testOpening } from './stored-format.ts';

describe.each(Object.entries(FORMATS))('%s', (_, format) => testOpening(format));

it.each(globSync('*/data/corpus*/*.json', { cwd: import.meta.dirname }))('the regression %s is valid', (file) => {
  const stored = JSON.parse(readFileSync(join(import.meta.dirname, file), 'utf8'));
  const { oracle, symptoms } = entrySchema.parse(upgradeRegression(stored));
  expect({ oracle, hasSymptoms: symptoms !== undefined }).toEqual({
    oracle: stored.oracle,
    hasSymptoms: stored.spec.version > 1,
  });
});

it('a bundle keeps its crash sites, and the polls that were added at its end', () => {
  const bundle = openBundle(join(FORMATS.FORMAT_7.data, 'crash.ordeal'));
  onTestFinished(() => bundle.close());
  const { id } = bundle.getTrial('latest');
  expect(bundle.readFaults(id)).toMatchObject([
    { facts: { crashPoint: { site: 'answer after sync' } } },
    { facts: { crashPoint: { site: 'truncate manifest', unsynced: ['manifest'] } } },
  ]);
  const polls = bundle.readNodeEvents(id).filter(({ detail }) => detail?.addedAtEnd);
  expect(polls.map(({ at }) => at)).toEqual([822_951_984, 1_222_951_984, 2_022_951_984]);
});
