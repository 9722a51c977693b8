import { getEventListeners } from 'node:events';
import { expect, it, vi } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { runTrial } from '../../trial/run.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { scratchDirectory } from '../history/scratch.ts';

const asked = vi.hoisted(() => ({ times: 0 }));
vi.mock('../../diagnosis/diagnose.ts', () => ({
  diagnose() {
    asked.times++;
    throw new Error('a mistake in the diagnosis');
  },
}));

it('a trial keeps its verdict if choosing its messages fails, and leaves no listener on its signal', async () => {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const { signal } = new AbortController();
  const { id, verdict } = await runTrial(parseSpec({ seed: 1, nodes: 3, faults: [], timeMs: 300 }), {
    store,
    signal,
  });
  expect(asked.times).toBe(1);
  expect(store.getTrial(id)).toMatchObject({ state: 'finished', outcome: verdict.outcome });
  expect(getEventListeners(signal, 'abort')).toEqual([]);
  store.close();
});
