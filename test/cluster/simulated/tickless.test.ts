/**
 * A node sets one timer for the next tick in which something is due. The result must be the same as with a timer for
 * every tick.
 */

import { describe, expect, it } from 'vitest';
import { FAULT_FREE_PROCESS } from '../../../world/simulator/options.ts';
import type { TraceEvent } from '../../../world/simulator/trace.ts';
import { seriesLength } from '../../series-length.ts';
import { firstDifference } from '../../world/simulator/first-difference.ts';
import { runChaos } from './chaos.ts';

const SEEDS = seriesLength({ suite: 3, nightly: 24 });

/**
 * All events except timers, in order. Simultaneous events are sorted, because a message may precede the timer that
 * delivers earlier ticks. `everyTick` wakes each node on every tick.
 */
function traceOf(seed: number, everyTick: boolean): { readonly events: TraceEvent[]; readonly timers: number } {
  const events: TraceEvent[] = [];
  let timers = 0;
  const result = runChaos(seed, {
    timeMs: 3000,
    // Crashes at the k-th event count timers too.
    changes: { process: { ...FAULT_FREE_PROCESS, crashAtDiskPpm: 300 } },
    trace: (event) => {
      if (event.kind === 'nodeTimer') timers++;
      // The count of events queued during a pause includes timers.
      else events.push(event.kind === 'resumed' ? { ...event, digest: 0, text: '' } : event);
    },
    ...(everyTick && {
      host: (host, { tickNs }) => {
        const after = host.after.bind(host);
        host.after = (delayNs, fire) => after(Math.min(delayNs, tickNs), fire);
        return host;
      },
    }),
  });
  expect(result.violations).toEqual([]);
  events.sort(
    (a, b) => a.at - b.at || a.node - b.node || (a.kind < b.kind ? -1 : a.kind > b.kind ? 1 : a.digest - b.digest),
  );
  return { events, timers };
}

describe('a node without a timer for each tick', () => {
  it('behaves exactly as with one, under any network, disk, clock and process faults', () => {
    let saved = 0;
    const kinds = new Set<string>();
    for (let seed = 0; seed < SEEDS; seed++) {
      const sparse = traceOf(seed, false);
      const every = traceOf(seed, true);
      expect(firstDifference(sparse.events, every.events), `seed ${seed}`).toBeNull();
      saved += every.timers - sparse.timers;
      for (const event of sparse.events) kinds.add(event.kind);
    }
    expect(saved).toBeGreaterThan(420 * SEEDS);
    expect([...kinds]).toEqual(expect.arrayContaining(['clock', 'paused', 'resumed', 'killed', 'start']));
  });
});
