import { CRASH_LOAD, crashSeries } from '../crashes/series.ts';
import { drawSpec } from '../draw/spec.ts';
import { CRASH_AT_SITE } from './aims.ts';
import type { Scenario } from './scenario.ts';
import { hasPeers, mayWaitForSites, takeVariant } from './scenario.ts';

/** Most timers of a store have a period of up to a minute, and some of five. */
const WAIT_MS = { short: 70_000, long: 340_000 };

export const timers: Scenario = {
  name: 'timers',
  aliases: ['short-timers'],
  happens: 'crashes under a trickle of calls, after 70 or 340 s without one',
  finds: 'bugs in periodic checkpoints',
  aims: [CRASH_AT_SITE],
  triesSites: 'service',
  suits: mayWaitForSites,
  draw(turn) {
    const wait = takeVariant(turn, ['short', 'short', 'long'] as const);
    // The heartbeats of a cluster make waiting ten times as expensive.
    const crashes = (hasPeers(turn.hunt) ? { short: 2, long: 1 } : { short: 8, long: 4 })[wait];
    const faults = crashSeries({ crashes, choose: 'rare', waitMs: WAIT_MS[wait] });
    return drawSpec(turn, { load: { ...CRASH_LOAD, rates: [0.3] }, faults });
  },
};
