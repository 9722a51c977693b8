import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Operation } from '../../../history/operation.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { below, draws } from '../../../runtime/draw.ts';
import { examineTrial } from '../../../series/identity/examine.ts';

const SEEDS = Array.from({ length: 30 }, (_, seed) => seed);
const CALLS = 400;
const KEYS = 6;

/** n1 has the data. The other nodes forward calls to it, but answer half of the reads from a cache. */
function playStore(seed: number, forgetsAt: number): Operation[] {
  const draw = draws(seed, 'call');
  const data = new Map<string, number>();
  const caches = new Map<string, number | null>();
  return Array.from({ length: CALLS }, (_, index): Operation => {
    if (index === forgetsAt) data.clear();
    const key = `k${below(draw(index, 0), KEYS)}`;
    const node = `n${1 + below(draw(index, 1), 3)}`;
    const times = { invokedAt: 2 * index, completedAt: 2 * index + 1 };
    const call = { ...times, index, process: 0, key, node, outcome: 'ok', error: null } as const;
    if (below(draw(index, 2), 4) === 0) {
      data.set(key, index);
      return { ...call, f: 'write', value: index, result: null };
    }
    if (node === 'n1' || below(draw(index, 3), 2) === 0) caches.set(node + key, data.get(key) ?? null);
    return { ...call, f: 'read', value: null, result: caches.get(node + key) ?? null };
  });
}

async function listSeedsWithLoss(forgetsAt: number): Promise<number[]> {
  const seeds: number[] = [];
  for (const seed of SEEDS) {
    const operations = playStore(seed, forgetsAt);
    const verdict = await judge(operations, { model: 'cas-register' });
    const symptoms = examineTrial(trialOfHistory('', operations, verdict, { storeKey: 'store' }, []), {});
    if (symptoms.some(({ fingerprint }) => fingerprint.standsAlone)) seeds.push(seed);
  }
  return seeds;
}

it('stale caches are no loss, even if a majority of the nodes gives the last answers from them', async () => {
  expect(await listSeedsWithLoss(Infinity)).toEqual([]);
});

it('a loss shows behind stale caches', async () => {
  expect(await listSeedsWithLoss(CALLS / 2)).toEqual(SEEDS);
});
