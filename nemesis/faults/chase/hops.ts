/**
 * Draws the steps ("hops") of the chase fault (chase.ts), which attacks one leader after another. A hop waits for the
 * leader to reach a state (`moment`), may send it an admin request (`order`), and then injects a fault (`strike`). Hops
 * are drawn from scenarios: fixed sequences in which each hop exploits the state left by the previous one.
 */

import { z } from 'zod';
import { MS, US } from '../../../history/time-units.ts';
import { between, type Draw, pick } from '../../../runtime/draw.ts';

/**
 * The state that the chase waits for a new leader to reach:
 * - elected: any state.
 * - appended: it has uncommitted entries.
 * - committed: its commit index has advanced.
 * - settled: its whole log is committed.
 * - members: another member reports different voters.
 * - behind: another member lags behind the start of its log, and needs a snapshot.
 */
const MOMENTS = ['elected', 'appended', 'committed', 'settled', 'members', 'behind'] as const;
/** The admin request sent to the leader at that moment. */
const ADMIN_REQUESTS = ['none', 'compact', 'transfer', 'add', 'remove'] as const;
/**
 * Attacks on the leader. 'isolate' partitions its side from the rest, and 'narrow' cuts only its own links to the rest.
 * 'deafen' drops its incoming messages, and 'mute' its outgoing ones. 'bounce' isolates it and restarts the followers
 * cut off from it. 'spare' only heals the previous leader.
 */
const STRIKES = ['isolate', 'narrow', 'deafen', 'mute', 'kill', 'pause', 'bounce', 'spare'] as const;

export const hopSchema = z.object({
  moment: z.enum(MOMENTS),
  /** If the moment has not come after this long, strike anyway. */
  patienceNs: z.number().int().min(0),
  order: z.enum(ADMIN_REQUESTS),
  /** The delay between the admin request and the strike. Without a request, it counts from the awaited moment. */
  lagNs: z.number().int().min(0),
  strike: z.enum(STRIKES),
  /** How many nodes stay on the leader's side of a partition. */
  company: z.number().int().min(0),
  /** How far to rotate the chase's permutation of the nodes before this hop chooses from it. */
  turn: z.number().int().min(0),
});
export type Hop = z.infer<typeof hopSchema>;

/** The fields that a scenario leaves out are drawn at random. */
const SCENARIOS: readonly (readonly Partial<Hop>[])[] = [
  [{}],
  // The leader is cut off with uncommitted entries, which the next leader supersedes.
  [{ moment: 'appended', order: 'none', strike: 'isolate' }],
  [
    { moment: 'appended', order: 'none', strike: 'isolate', company: 0 },
    { moment: 'committed', order: 'none', strike: 'isolate' },
  ],
  // The leader is cut off, and the entries it misses are compacted before it returns.
  [
    { moment: 'appended', order: 'none', strike: 'isolate', company: 0 },
    { moment: 'committed', order: 'compact', lagNs: 10 * MS, strike: 'spare' },
  ],
  // The leader starts a leadership transfer and never learns the outcome.
  [{ moment: 'settled', order: 'transfer', lagNs: 0, strike: 'deafen' }],
  // Only the leader and the new member learn of a membership change. The next leader then makes another change.
  [
    { moment: 'settled', order: 'add', lagNs: 0, strike: 'spare' },
    { moment: 'members', order: 'none', lagNs: 0, strike: 'isolate', company: 1 },
    { moment: 'elected', order: 'remove', strike: 'isolate' },
  ],
  // As above, but only one member learns of the second change before the first leader returns.
  [
    { moment: 'settled', order: 'add', lagNs: 0, strike: 'spare' },
    { moment: 'members', order: 'none', lagNs: 0, strike: 'isolate', company: 1 },
    { moment: 'elected', order: 'remove', lagNs: 0, strike: 'isolate', company: 1 },
  ],
  [{ moment: 'elected', order: 'remove', strike: 'isolate' }],
  // The nodes that just voted for the leader lose their unsynced state before they hear from it.
  [{ moment: 'elected', order: 'none', lagNs: 0, strike: 'bounce' }],
  // A node that needed a snapshot returns just as another is cut off, so the majority depends on it. One more isolation
  // follows.
  [
    { moment: 'appended', order: 'none', strike: 'isolate', company: 0 },
    { moment: 'behind', patienceNs: 100 * MS, order: 'none', strike: 'spare' },
    { moment: 'committed', order: 'none', strike: 'isolate', company: 1 },
    { moment: 'committed', order: 'none', lagNs: 0, strike: 'isolate', company: 0 },
  ],
  // Members are removed and others then join. A small cluster shrinks to a single node, which is a majority by itself.
  [
    { moment: 'settled', order: 'remove', lagNs: 10 * MS, strike: 'spare' },
    { moment: 'settled', order: 'remove', lagNs: 10 * MS, strike: 'spare' },
    { moment: 'settled', order: 'remove', lagNs: 10 * MS, strike: 'spare' },
    { moment: 'committed', order: 'add', strike: 'isolate' },
  ],
];
const SCENARIOS_MAX = 3;
/**
 * The key of the seeded draws for a whole chase. Its subkeys are 0 for the polling interval, 1 for the number of
 * scenarios, and from 2 on for each scenario.
 */
export const CHASE_DRAW_KEY = 100;
/** Each hop has its own key, with one subkey for each field. */
const FIRST_HOP_DRAW_KEY = 101;

const ISOLATE_AFTER_APPEND: Partial<Hop> = { moment: 'appended', order: 'none', strike: 'isolate', company: 0 };
const COMPACT_AFTER_COMMIT: Partial<Hop> = {
  moment: 'committed',
  order: 'compact',
  lagNs: 10 * MS,
  strike: 'spare',
  patienceNs: 100 * MS,
};

/**
 * A leader is cut off and piles up entries. The next one compacts at its first commit, so its snapshot meets a longer,
 * conflicting log.
 */
export const SNAPSHOT_INSTALL_SCENARIOS: typeof SCENARIOS = [
  [ISOLATE_AFTER_APPEND, COMPACT_AFTER_COMMIT],
  // The replaced log holds a membership that never committed.
  [{ ...ISOLATE_AFTER_APPEND, order: 'remove', lagNs: 0 }, COMPACT_AFTER_COMMIT],
  // The snapshot holds a membership that its receiver has not seen.
  [
    ISOLATE_AFTER_APPEND,
    { moment: 'committed', order: 'add', lagNs: 30 * MS, strike: 'isolate', company: 0 },
    COMPACT_AFTER_COMMIT,
  ],
];

/** A member leaves and one joins. Each time the leader is struck, sooner or later in the course of the change. */
export const MEMBERSHIP_CHANGE_SCENARIOS: typeof SCENARIOS = [5, 10, 15, 20, 30, 40].map((lagMs) => [
  { moment: 'committed', order: 'remove', lagNs: lagMs * MS, strike: 'isolate', company: 0 },
  { moment: 'committed', order: 'add', lagNs: 2 * lagMs * MS },
]);

/** Figure 8 of the Raft paper: one leader reaches only a minority, and the next nobody, before the first returns. */
export const FIGURE_8_SCENARIOS: typeof SCENARIOS = [
  [
    { moment: 'elected', strike: 'isolate', company: 1 },
    { moment: 'elected', lagNs: 0, strike: 'isolate', company: 0 },
  ],
];

export function drawHops(draw: Draw, occurrence: number, scenarios = SCENARIOS): Hop[] {
  const hops: Hop[] = [];
  const scenarioCount = between(draw(occurrence, CHASE_DRAW_KEY, 1), 1, SCENARIOS_MAX);
  for (let index = 0; index < scenarioCount; index++)
    for (const fixed of pick(draw(occurrence, CHASE_DRAW_KEY, 2 + index), scenarios))
      hops.push({ ...drawHop(draw, occurrence, FIRST_HOP_DRAW_KEY + hops.length), ...fixed });
  return hops;
}

function drawHop(draw: Draw, occurrence: number, hopKey: number): Hop {
  const drawField = (field: number): number => draw(occurrence, hopKey, field);
  return {
    moment: pick(drawField(0), ['elected', 'appended', 'committed', 'settled', 'members', 'behind'] as const),
    patienceNs: pick(drawField(1), [20, 100, 500]) * MS,
    order: pick(drawField(2), ['none', 'none', 'none', 'compact', 'transfer', 'add', 'remove'] as const),
    lagNs: pick(drawField(3), [0, 0, 200 * US, MS, 3 * MS, 10 * MS]),
    strike: pick(drawField(4), [
      'isolate',
      'isolate',
      'narrow',
      'deafen',
      'mute',
      'kill',
      'pause',
      'bounce',
      'spare',
    ] as const),
    company: pick(drawField(5), [0, 0, 0, 1, 1, 2]),
    turn: between(drawField(6), 0, 30),
  };
}
