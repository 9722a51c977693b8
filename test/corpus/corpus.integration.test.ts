import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { addToCorpus, readCorpus } from '../../series/corpus/corpus.ts';
import { checkEntry } from '../../series/corpus/check-entry.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { sharedRunner } from '../series/shared-runner.ts';
import { scratchDirectory } from '../history/scratch.ts';

const { runner } = sharedRunner();
const entries = readCorpus(fileURLToPath(new URL('.', import.meta.url)));

describe('the corpus', () => {
  it('has entries', () => {
    expect(entries.length).toBeGreaterThan(0);
  });

  it.each(entries.map((entry) => [entry.name, entry] as const))("%s behaves as expected", async (_name, entry) => {
    const { outcome, sentence } = await checkEntry(entry, { runner, store: () => openResultsDatabase(scratchDirectory(), 'write') });
    expect(outcome, sentence).toBe('pass');
  });

  it('keeps an entry when another one of the same name is added', () => {
    const directory = scratchDirectory();
    const file = addToCorpus(directory, entries[0]!);
    const before = readFileSync(file, 'utf8');
    expect(() => addToCorpus(directory, { ...entries[1]!, name: entries[0]!.name })).toThrow('already exists');
    expect(readFileSync(file, 'utf8')).toBe(before);
  });
});
