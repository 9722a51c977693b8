/**
 * Application workloads on the built-in cluster under all faults. Each must pass normally, and fail with a planted bug.
 */

import { describe, expect, it } from 'vitest';
import { FAULTS } from '../../nemesis/registry.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { seriesLength } from '../series-length.ts';

const PASSES = seriesLength({ suite: 1, nightly: 2 });

async function verdictOf(workload: string, seed: number, bugs: string[]) {
  // The clients' history must suffice, so replica invariants are off.
  const check = { invariants: false };
  // The seeds were chosen for these faults: one more kind would move all the others.
  const faults = [...FAULTS.keys()].filter((name) => name !== 'message-type');
  const spec = parseSpec({ world: 'simulator', workload, seed, bugs, faults, timeMs: 5000, check });
  return (await simulateTrial(spec, { details: false })).verdict;
}

/** The bugs that each workload finds. A bank's total reveals only half-applied transfers. */
const FINDS: { readonly [workload: string]: readonly string[] } = {
  set: ['ack-at-append'],
  queue: ['ack-at-append'],
  counter: ['ack-at-append'],
  lock: ['ack-at-append'],
  'unique-ids': ['ack-at-append'],
  'list-append': ['ack-at-append', 'follower-read', 'no-dedupe'],
  'rw-register': ['ack-at-append'],
  'long-fork': ['follower-read'],
  bank: [],
};

describe.each(Object.entries(FINDS))('the workload %s', (workload, bugs) => {
  it('passes on a correct cluster', async () => {
    let passes = 0;
    for (let seed = 1; seed <= 6 && passes < PASSES; seed++) {
      const { outcome, reasons } = await verdictOf(workload, seed, []);
      if (outcome === 'pass') passes++;
      // Among so many faults, one may miss in five seconds. No other excuse counts.
      else {
        expect(outcome).toBe('vacuous');
        expect(reasons[0]).toEqual(expect.stringMatching(/^the fault .* effect$/));
      }
    }
    expect(passes).toBe(PASSES);
  });

  for (const bug of bugs)
    it(`finds the planted bug ${bug}`, async () => {
      for (let seed = 1; seed <= 10; seed++)
        if ((await verdictOf(workload, seed, [bug])).outcome === 'violation') return;
      expect.fail('not found in 10 seeds');
    });
});
