/** Projects in which every command that runs trials has something to do. */

import { copyFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { inProcessShellIn } from '../project/projects.ts';
import { LISTENER_URL } from './listener.ts';

export const COMMAND_LINES = {
  run: 'run --time 1s --seed 1',
  hunt: 'hunt --workload register --seeds 2 --seed 2 --time 1s',
  shrink: 'shrink latest',
  repro: 'repro latest --tries 1',
  corpus: 'corpus run --corpus regressions',
  compare: 'compare ./store.mjs ./store.mjs --workload register --time 1s --seed 1',
  isolation: 'isolation ./store.mjs --out out --time 1s',
  nightly: 'nightly --seed-of 2026-11-20',
};

const CONFIG = `system: ./store.mjs
budget: 5m
corpus: null
hunt: { share: 0 }
matrices: [{ faults: [[]], time: 1s, seeds: 1 }]
`;

/** Records one violation, and adds it to the corpus. Returns a function that copies this project. */
export function useFailingProject(): (behaviour: 'fine' | 'hanging') => string {
  const root = mkdtempSync(join(tmpdir(), 'ordeal-series-'));
  const original = join(root, 'original');
  beforeAll(async () => {
    mkdirSync(original);
    copyFileSync(new URL('switchable-store.mjs', import.meta.url), join(original, 'store.mjs'));
    for (const [name, text] of Object.entries({ 'ordeal.yaml': CONFIG, url: LISTENER_URL, behaviour: 'wrong' }))
      writeFileSync(join(original, name), text);
    const ordeal = inProcessShellIn(original);
    await ordeal(COMMAND_LINES.run, 1);
    await ordeal('corpus add latest --name entry --tries 1 --corpus regressions', 0);
  });
  afterAll(() => rmSync(root, { recursive: true, force: true, maxRetries: 10 }));
  return (behaviour) => {
    const copy = mkdtempSync(join(root, 'copy-'));
    cpSync(original, copy, { recursive: true });
    writeFileSync(join(copy, 'behaviour'), behaviour);
    return copy;
  };
}

export function listTrialsIn(project: string, results = 'ordeal-data') {
  const store = openResultsDatabase(join(project, results), 'read');
  try {
    return store.listTrials();
  } finally {
    store.close();
  }
}
