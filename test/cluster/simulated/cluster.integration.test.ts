/** The real replica in simulated worlds. */

import { describe, expect, it } from 'vitest';
import type { TraceEvent } from '../../../world/simulator/trace.ts';
import { drawScenario } from '../../series/hunt/specs.ts';
import { seriesLength } from '../../series-length.ts';
import { firstDifference } from '../../world/simulator/first-difference.ts';
import { runChaos, whyIncorrect } from './chaos.ts';

/** Where to begin the search for a bug that the first seeds miss. This only saves time. */
const FIRST_SEEDS: { readonly [bug: string]: number } = { 'joint-quorums-pooled': 9, 'log-check-by-length': 2 };

describe('a cluster of real replicas in the simulator', () => {
  it('keeps all invariants, answers linearizably and recovers, in scenarios of all kinds', async () => {
    const marks = new Map<string, number>();
    // The suite's seeds together reach every mark below.
    for (const seed of seriesLength({ suite: [0, 2, 15, 16], nightly: [...Array(25).keys()] })) {
      const result = runChaos(seed, { timeMs: 6000 });
      expect(`seed ${seed}: ${await whyIncorrect(result)}`).toBe(`seed ${seed}: null`);
      for (const [name, count] of result.marks) marks.set(name, (marks.get(name) ?? 0) + count);
    }
    // The scenarios are useful only if they stress the replica.
    for (const mark of [
      'truncation',
      'election-split',
      'snapshot-installed',
      'joint-left',
      'retry-answered-again',
      'old-reply-again',
    ])
      expect(`${mark}: ${marks.has(mark)}`).toBe(`${mark}: true`);
  });

  it('repeats bit for bit, in any order of seeds, and whether frames are shared or copied', () => {
    const seeds = Array.from({ length: seriesLength({ suite: 3, nightly: 12 }) }, (_, at) => 100 + at);
    const short = { timeMs: 1500 };
    const first = seeds.map((seed) => runChaos(seed, short).hash);
    const again = seeds.toReversed().map((seed) => runChaos(seed, { ...short, frames: 'copy' }).hash);
    for (const [at, seed] of seeds.entries()) {
      if (first[at] === again[seeds.length - 1 - at]) continue;
      const traces: TraceEvent[][] = [[], []];
      runChaos(seed, { ...short, trace: (event) => traces[0]?.push(event) });
      runChaos(seed, { ...short, frames: 'copy', trace: (event) => traces[1]?.push(event) });
      throw new Error(`seed ${seed}: ${firstDifference(traces[0] ?? [], traces[1] ?? [])}`);
    }
    expect(new Set(first).size).toBe(seeds.length);
  });

  it.each([
    ['vote-volatile', 'durable before visible'],
    ['log-volatile', 'durable before visible'],
    ['unsynced-restart', 'durable before visible'],
    ['send-after-stepdown', 'election safety'],
    ['quorum-off-by-one', 'justified leader'],
    ['log-check-by-length', 'justified pre-vote'],
    ['joint-quorums-pooled', 'justified campaign'],
    ['vote-keeps-timer', 'early timer'],
    ['rejected-append-keeps-timer', 'early timer'],
    ['candidate-skips-prevote', 'justified campaign'],
    ['reply-term-ignored', 'higher term followed'],
    ['first-heartbeat-late', 'late timer'],
    ['truncate-without-conflict', 'justified cut'],
    ['commit-past-new-entries', 'justified commit'],
    ['commit-previous-term', 'justified commit'],
    ['catch-up-acks-commit', 'justified match'],
    ['direct-swap', 'justified change of members'],
    ['ack-at-append', 'justified answer'],
  ])('finds the planted bug %s within a few seeds, by the invariant "%s"', (bug, invariant) => {
    const seen = new Set<string>();
    for (let seed = FIRST_SEEDS[bug] ?? 0; seed < 40 && !seen.has(invariant); seed++)
      for (const violation of runChaos(seed, { bugs: [bug], timeMs: 5000 }).violations) seen.add(violation.invariant);
    expect([...seen]).toContain(invariant);
  });
});

describe('swarm', () => {
  it('generates deterministic configurations that survive a JSON round trip', () => {
    for (let seed = 0; seed < 200; seed++) {
      const drawn = drawScenario(seed, ['kill', 'clock', 'membership']);
      expect(JSON.parse(JSON.stringify(drawn))).toEqual(drawn);
      expect(drawScenario(seed, ['kill', 'clock', 'membership'])).toEqual(drawn);
      const { network, disk, process } = drawn;
      for (const { min, max } of [network.latencyNs, network.veryLateNs, network.clogNs, disk.syncNs, process.downNs])
        expect(min <= max).toBe(true);
      expect(disk.keptSectorPpm + disk.tornSectorPpm).toBeLessThanOrEqual(1_000_000);
    }
  });

  it('turns each kind of fault on for some seeds and off for others', () => {
    const drawn = Array.from({ length: 300 }, (_, seed) => drawScenario(seed, ['kill', 'membership']));
    const share = (holds: (drawn: ReturnType<typeof drawScenario>) => boolean) =>
      drawn.filter(holds).length / drawn.length;
    const shares = {
      three: share(({ memberCount: founders }) => founders === 3),
      seven: share(({ memberCount: founders }) => founders === 7),
      kill: share(({ faults }) => faults.includes('kill')),
      loss: share(({ network }) => network.lossPpm > 0),
      duplicates: share(({ network }) => network.duplicatePpm > 0),
      reordering: share(({ network }) => network.reorderPpm > 0),
      veryLate: share(({ network }) => network.veryLatePpm > 0),
      clogs: share(({ network }) => network.clogPpm > 0),
      slowSyncs: share(({ disk }) => disk.slowSyncPpm > 0),
      crashes: share(({ process }) => process.crashAtDiskPpm + process.crashAtEventPpm > 0),
      drift: share(({ clock }) => clock.rateMaxPpm > 0),
      lease: share(({ replica }) => replica.reads === 'lease'),
    };
    for (const [what, is] of Object.entries(shares)) expect(`${what}: ${is > 0.01 && is < 0.8}`).toBe(`${what}: true`);
  });
});
