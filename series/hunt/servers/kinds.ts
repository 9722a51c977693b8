/**
 * The kinds of scenario for simulated servers. An operation costs about as much as a tenth of a second of waiting, so
 * clients are few and slow, and faults may be long. Consecutive seeds take the kinds in turn.
 */

import type { Kind } from '../processes/kinds.ts';
import { stragglers, unevenDelays } from '../processes/schedule.ts';

export interface ServerKind extends Kind {
  /** Each fault waits until the system serves again. The trial gets longer by that, and by waits for a failover. */
  readonly awaitsService: boolean;
  /** What the hunt must have, or else its seeds do without this kind. */
  readonly needs?: 'favourite' | 'peers';
}

/** Kills while clients write, most of them at crash points. */
const crashes: ServerKind = {
  faults: 'removing',
  favourite: 'kill',
  favouritePpm: 1_000_000,
  needs: 'favourite',
  faultKinds: [1],
  rhythm: () => ({ lastsMs: 2000, lengthMs: [20, 200], calmMs: [300, 400], atLeaderPpm: 300_000, isCalm: true }),
  awaitsService: true,
  delays: unevenDelays,
  delayedPpm: 0,
  delaysMaxMs: [10, 20, 60, 120],
  timeoutsMs: [400, 1000],
  keys: [2, 4, 8],
  clients: [6],
  rates: [12],
  readPercents: [undefined, 20],
  registerLoads: [{ keys: 8, readPercent: 10 }],
};

const blackout: ServerKind = { ...crashes, favourite: 'power' };

/** The leader is taken away until another has served, and then that one. */
const failover: ServerKind = {
  ...crashes,
  favourite: 'partition',
  favouritePpm: 750_000,
  needs: 'peers',
  rhythm: ({ failoverMs, waitsForLeader }) => ({
    lastsMs: waitsForLeader ? 1500 : 1500 + 4 * failoverMs,
    lengthMs: waitsForLeader ? [400, 1000] : [Math.ceil(1.5 * failoverMs), 3 * failoverMs],
    calmMs: [500, 700],
    atLeaderPpm: 1_000_000,
    isCalm: true,
    ...(waitsForLeader && { holdMs: 5000 + 3 * failoverMs }),
  }),
  hasReaders: true,
  keys: [1, 2, 4],
  clients: [6, 9],
  rates: [20],
  registerLoads: [{}],
};

const { needs: _, ...onAnySystem } = failover;

/** One fault that outlasts long timeouts and leases. */
const outage: ServerKind = {
  ...onAnySystem,
  favouritePpm: 400_000,
  // A shorter fault would be over before the few clients have given up their writes.
  timeoutsMs: [1000, 3000],
  rhythm({ failoverMs, isStated }) {
    const longestMs = Math.max(3 * failoverMs, isStated ? 8000 : 35_000);
    const lengthMs = [Math.ceil(0.7 * longestMs), longestMs] as const;
    return { lastsMs: longestMs + 2000, lengthMs, calmMs: [500, 1500], atLeaderPpm: 700_000, isCalm: true };
  },
  rates: [10],
};

/** Any faults, one after another. */
const variety: ServerKind = {
  ...onAnySystem,
  faults: 'any',
  rhythm: () => ({ lastsMs: 4000, lengthMs: [300, 1200], calmMs: [200, 400], atLeaderPpm: 300_000, isCalm: true }),
  hasReaders: false,
  readPercents: [undefined, undefined, 20, 70],
};

/** Any faults over uneven links, some of them while the store recovers from another. */
const mixed: ServerKind = {
  ...variety,
  rhythm: ({ failoverMs }) => ({
    lastsMs: 3000 + 2 * failoverMs,
    lengthMs: [200, 500 + failoverMs],
    calmMs: [400, 400 + failoverMs],
    atLeaderPpm: 300_000,
  }),
  awaitsService: false,
  delayedPpm: 500_000,
};

/** A moment of many clients on a hot key, over uneven links. */
const race: ServerKind = {
  ...mixed,
  faults: 'none',
  rhythm: (timing) => ({ ...mixed.rhythm(timing), lastsMs: 1000 }),
  delaysMaxMs: [5, 10, 20, 40],
  keys: [1, 1, 2],
  clients: [9, 12],
  rates: [200],
  readPercents: [undefined, 75],
};

/** A race in which only one node's messages are late. */
const straggler: ServerKind = { ...race, needs: 'peers', delays: stragglers, readPercents: [75, 85] };

// biome-ignore format: one turn of the cycle
export const SERVER_KINDS: readonly ServerKind[] = [outage, failover, crashes, blackout, race, variety, crashes, mixed, straggler, failover, blackout, variety, crashes];
