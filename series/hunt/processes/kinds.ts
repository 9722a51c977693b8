/**
 * The kinds of scenario in a hunt on processes. Such a hunt has tens of trials, not thousands, so consecutive seeds
 * take the kinds in turn instead of drawing them. Within a kind, a seed draws from each list.
 */

import { LASTING, type LoadChoices, SPARSE, WATCHED } from './load.ts';
import { type Rhythm, stragglers, unevenDelays } from './schedule.ts';

/** What a rhythm may depend on. */
export interface Timing {
  /** How long the system takes to fail over, as stated or guessed. */
  readonly failoverMs: number;
  readonly isStated: boolean;
  /** Whether a fault on the leader should last until the system reports a new one. */
  readonly waitsForLeader: boolean;
}

export interface Kind extends LoadChoices {
  /**
   * `none`: only delays. `removing`: kinds that can take the leader away, with the `favourite` first in `favouritePpm`
   * of the seeds.
   */
  readonly faults: 'none' | 'any' | 'removing';
  readonly favourite?: string;
  readonly favouritePpm?: number;
  readonly faultKinds: readonly number[];
  /** How often a fault of another kind joins the removing ones. */
  readonly otherPpm?: number;
  rhythm(timing: Timing): Rhythm & { readonly lastsMs: number };
  readonly delays: typeof unevenDelays;
  readonly delayedPpm: number;
  readonly delaysMaxMs: readonly number[];
  /** A short timeout frees the clients of a lost node. A long one lets them see its late answers. */
  readonly timeoutsMs: readonly number[];
}

const SHORT_MS = 5000;

/** Many brief faults, for what goes wrong as one begins or ends. Only a restart shows what a node forgets. */
const flicker: Kind = {
  faults: 'removing',
  favourite: 'kill',
  favouritePpm: 500_000,
  faultKinds: [1, 2],
  otherPpm: 600_000,
  rhythm: () => ({ lastsMs: SHORT_MS, lengthMs: [20, 400], calmMs: [200, 700], atLeaderPpm: 300_000 }),
  delays: unevenDelays,
  delayedPpm: 600_000,
  delaysMaxMs: [20, 60, 60, 120, 250],
  timeoutsMs: [400, 1000, 1000, 3000],
  keys: [1, 2, 4, 16, 32],
  clients: [6, 12, 18, 24],
  rates: [150, 300, 500],
  readPercents: [undefined, undefined, 20, 70, 85],
  registerLoads: [{}, {}, SPARSE],
};

/**
 * Power cuts while clients write to many keys. A write is acknowledged during a hanging sync only if no other is in its
 * way.
 */
const blackout: Kind = {
  ...flicker,
  favourite: 'power',
  favouritePpm: 1_000_000,
  faultKinds: [1],
  otherPpm: 0,
  rhythm: () => ({ lastsMs: SHORT_MS, lengthMs: [20, 200], calmMs: [800, 1400], atLeaderPpm: 300_000, isCalm: true }),
  delayedPpm: 0,
  rates: [100, 150],
  registerLoads: [SPARSE],
};

/** Many clients on a hot key, over uneven links. */
export const race: Kind = {
  ...flicker,
  faults: 'none',
  keys: [1, 1, 1, 2],
  clients: [12, 24, 24],
  rates: [400, 800, 1500],
  readPercents: [undefined, 75, 85, 90],
  registerLoads: [{}],
};

/** A race in which only one node's messages are late. */
const straggler: Kind = {
  ...race,
  delays: stragglers,
  delaysMaxMs: [30, 60],
  rates: [800, 1500],
  registerLoads: [WATCHED],
};

/** Any faults, some of them while the store recovers from another. */
export const mixed: Kind = {
  ...flicker,
  faults: 'any',
  faultKinds: [2, 3, 4],
  rhythm: ({ failoverMs }) => ({
    lastsMs: SHORT_MS + failoverMs,
    lengthMs: [200, 500 + 2 * failoverMs],
    calmMs: [200, 800],
    atLeaderPpm: 300_000,
  }),
};

/** The leader is taken away again and again. Only a partition leaves it serving its clients. */
const failover: Kind = {
  ...flicker,
  favourite: 'partition',
  otherPpm: 0,
  rhythm: ({ failoverMs, waitsForLeader }) => ({
    lastsMs: SHORT_MS + 3 * failoverMs,
    lengthMs: [Math.ceil(0.8 * failoverMs), 3 * failoverMs],
    calmMs: [300, 1000],
    atLeaderPpm: 800_000,
    ...(waitsForLeader && { holdMs: SHORT_MS + 3 * failoverMs - 1500 }),
  }),
  hasReaders: true,
  registerLoads: [{}, {}, LASTING, SPARSE],
};

/** The old leader comes back just as a new one takes over, while its clients are still waiting. */
const comeback: Kind = {
  ...failover,
  favouritePpm: 600_000,
  faultKinds: [1],
  rhythm: (timing) => ({
    ...failover.rhythm(timing),
    lengthMs: [Math.ceil(0.7 * timing.failoverMs), Math.ceil(1.3 * timing.failoverMs)],
    calmMs: [400, 600],
    atLeaderPpm: 1_000_000,
    isCalm: true,
  }),
  delayedPpm: 0,
  timeoutsMs: [3000],
  rates: [300, 500],
  registerLoads: [SPARSE],
};

/**
 * Each new leader is taken away as soon as it has served, for what one leader inherits from the one before the last.
 */
const succession: Kind = {
  ...comeback,
  favouritePpm: 850_000,
  rhythm: ({ failoverMs }) => ({
    lastsMs: Math.max(SHORT_MS, Math.min(12 * failoverMs, 8000 + 5 * failoverMs)),
    lengthMs: [Math.ceil(1.4 * failoverMs), Math.ceil(1.8 * failoverMs)],
    calmMs: [400, 700],
    atLeaderPpm: 1_000_000,
    isCalm: true,
  }),
  timeoutsMs: [400],
  rates: [200],
  registerLoads: [LASTING],
};

/** Faults that outlast long timeouts and leases. */
const outage: Kind = {
  ...failover,
  rhythm({ failoverMs, isStated }) {
    const longestMs = Math.max(3 * failoverMs, isStated ? 8000 : 16_000);
    const lengthMs = [Math.ceil(longestMs / 3), longestMs] as const;
    return { lastsMs: longestMs + 3000, lengthMs, calmMs: [500, 1500], atLeaderPpm: 700_000 };
  },
  rates: [100],
  registerLoads: [{}, {}, LASTING],
};

// biome-ignore format: one turn of the cycle
export const KINDS: readonly Kind[] = [outage, failover, race, flicker, mixed, straggler, blackout, succession, comeback, mixed, straggler, flicker, succession];
