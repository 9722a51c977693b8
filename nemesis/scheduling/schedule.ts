/**
 * The fault schedule: generated from the seed before the trial and stored with it. Each kind of fault has its own
 * timeline, so different kinds may overlap but two faults of one kind do not. Every random draw is keyed by kind and
 * occurrence, so removing one fault leaves the others unchanged. On real processes, turns.ts then rearranges them.
 */

import { z } from 'zod';
import { qualifyFaultKind } from '../../history/fault-names.ts';
import { faultParamsSchema } from '../../history/schemas/faults.ts';
import { keepValidFields } from '../../history/schemas/fields.ts';
import { MS } from '../../history/time-units.ts';
import { between, chance, draws } from '../../runtime/draw.ts';
import type { NodeId } from '../../world/world.ts';
import type { Fault } from '../fault.ts';

/** Each key selects an independent seeded random number for the timing of an occurrence. */
const DRAW_KEY = { gap: 0, duration: 1, isLong: 2 } as const;

const recordedSchema = z.object({
  /** The nodes that it hit. Empty for a fault that chooses them as it runs, such as a leadership transfer. */
  nodes: z.array(z.string()),
  /** The nodes that led when it began. Missing if the system reports no leaders. */
  leaders: z.array(z.string()).optional(),
  /** It had no effect, or never began. */
  idle: z.boolean().optional(),
  /** It began after the failure had shown. */
  afterFailure: z.boolean().optional(),
});

export type RecordedTargets = z.infer<typeof recordedSchema>;

export const SERVICE_WAIT_MAX_NS = 3_600_000 * MS;

const waitSchema = z.number().int().nonnegative().max(SERVICE_WAIT_MAX_NS);

const roundSchema = z.strictObject({
  /** The faults of one round share this number. */
  number: z.number().int().nonnegative(),
  /**
   * Whom it hits: the node of the round's first fault, or of the other nodes the leader, a follower or any. Nodes that
   * another fault has taken away come last. Without it, the fault chooses by its parameters.
   */
  hits: z.enum(['same', 'leader', 'follower', 'other']).optional(),
  /** Once it has begun, the schedule waits up to this many nanoseconds for the other nodes to acknowledge a write. */
  waitAfterBeginNs: waitSchema.optional(),
  /** The same wait, once it has healed. */
  waitAfterHealNs: waitSchema.optional(),
  /** Its first wait goes on for this many acknowledged writes, while clients hurry. */
  writes: z.number().int().min(1).max(1_000_000).optional(),
  /** All clients only read in the rush before it, and those of its nodes until it has healed. */
  onlyReads: z.boolean().optional(),
});

export type RoundStep = z.infer<typeof roundSchema>;

export const scheduledFaultSchema = z.object({
  /** The fault's name, as for `--faults`. */
  kind: z.string(),
  /** When it begins, in nanoseconds since the start of the schedule. */
  at: z.number().int().nonnegative(),
  /** How long it lasts, in nanoseconds. */
  durationNs: z.number().int().nonnegative(),
  /** Its parameters, which depend on its kind. */
  asked: z.json(),
  /**
   * Ends the fault once another node leads and has taken writes, at the latest after its duration. The schedule stands
   * still meanwhile.
   */
  until: z.literal('failover').optional(),
  /** With `until`: how long it lasts, in nanoseconds, if its nodes turn out to report no leader. Default: 3 s. */
  withoutStatusNs: z.number().int().nonnegative().optional(),
  /**
   * With `until`: the fault lasts this many nanoseconds longer, while the schedule goes on. The end of the trial moves
   * by the wait for the failover.
   */
  lingerNs: z.number().int().nonnegative().optional(),
  /**
   * Makes it the second of a pair with the fault before it, and says whom it hits: that fault's node, the leader among
   * the other nodes, all of those, all nodes, or any. The target in `asked` must match, with `one` for `same`.
   */
  paired: z.enum(['same', 'leader', 'others', 'all', 'any']).optional(),
  /**
   * Waits at most this long, in nanoseconds, until earlier faults have healed and the system acknowledges writes again.
   * Later faults and the end of the trial move by the wait.
   */
  awaitServiceNs: waitSchema.optional(),
  /** Its wait for service does not move the end of the trial, so the time may be up before it begins. */
  optional: z.boolean().optional(),
  /**
   * Puts the fault off by this many nanoseconds, in which clients do at least 200 operations a second. After a kill or
   * a power cut, they first read the registers that they wrote last.
   */
  rushNs: z
    .number()
    .int()
    .nonnegative()
    .max(10_000 * MS)
    .optional(),
  /**
   * Makes it a step of a round. In such a schedule, faults begin and heal strictly in the order of their times: while
   * one waits, for its crash point for example, all later ones move.
   */
  round: roundSchema.optional(),
  /** A network fault takes other links if none of its own has carried traffic between nodes that now run. */
  movable: z.boolean().optional(),
  /** In a rerun: whom the fault hit in the recorded trial. This overrides the target in `asked`. */
  recorded: recordedSchema.optional(),
});

export type ScheduledFault = z.infer<typeof scheduledFaultSchema>;

export const isRoundStep = ({ round }: ScheduledFault): boolean => round !== undefined;

/** A fault's name with the role that it aims at, if any: "kill:cache". */
export const qualifiedFaultName = ({ kind, asked }: ScheduledFault): string =>
  qualifyFaultKind(kind, keepValidFields(faultParamsSchema, asked));

/** How long faults last, where they should not all be short. */
export interface FaultDurations {
  /** The range for all faults. */
  readonly allMs?: readonly [min: number, max: number] | undefined;
  /** The range for the long ones among the faults that can force a failover. */
  readonly longMs?: readonly [min: number, max: number] | undefined;
  /** The limit for every second crash, unless it is long. */
  readonly briefCrashMs?: number | undefined;
}

const LONG_PPM = 300_000;
const FIRST_HOLD_NS = 500 * MS;
const DURATION_MS = { min: 400, max: 3000 } as const;
const GAP_MS = { min: 600, max: 3500 } as const;

/** Minimum trial time per kind of fault, so that each takes effect at least once. */
const NS_PER_KIND = 2_300 * MS;

/** The factor that stretches the gaps between faults of one kind. It grows with the number of kinds. */
const stretchOf = (kinds: number): number => Math.max(1, kinds / 3);

/**
 * Chooses a pace at which each kind of fault occurs several times in the window. No kind occurs more often than it
 * would alone. Returns 1 if there are few kinds or the window is long.
 */
export function choosePace(kinds: number, windowNs: number): number {
  return Math.max(1, Math.min(stretchOf(kinds), (kinds * NS_PER_KIND) / windowNs));
}

/**
 * Draws a schedule that ends, heals included, within `windowNs`. The more kinds there are, the longer the gaps of each,
 * so that the cluster is not simply dead all the time. Each kind occurs at least once if the window is longer than a
 * second. `pace` divides both the gaps and how long each fault lasts.
 */
export function drawSchedule(
  seed: number,
  kinds: readonly Fault[],
  nodes: readonly NodeId[],
  windowNs: number,
  pace = 1,
  { allMs, longMs, briefCrashMs = Infinity }: FaultDurations = {},
): ScheduledFault[] {
  const schedule: ScheduledFault[] = [];
  const stretch = stretchOf(kinds.length);
  for (const fault of kinds) {
    const parameters = draws(seed, `nemesis.${fault.name}`);
    const timing = draws(seed, `nemesis.${fault.name}.time`);
    const drawGapNs = (occurrence: number): number =>
      Math.round((between(timing(occurrence, DRAW_KEY.gap), GAP_MS.min, GAP_MS.max) * stretch) / pace) * MS;
    let at = Math.min(drawGapNs(0), Math.floor(windowNs / 4));
    for (let occurrence = 0; ; occurrence++) {
      const drawDurationMs = (min: number, max: number): number =>
        between(timing(occurrence, DRAW_KEY.duration), min, max);
      const isLong =
        longMs !== undefined &&
        fault.leaderParams !== undefined &&
        chance(timing(occurrence, DRAW_KEY.isLong), LONG_PPM);
      const isBrief = occurrence % 2 === 0 && fault.traits?.processes === 'crashed';
      const drawnMs = Math.max(
        Math.min(
          Math.round(drawDurationMs(DURATION_MS.min, DURATION_MS.max) / pace),
          isBrief ? briefCrashMs : Infinity,
        ),
        isLong ? drawDurationMs(...longMs) : 0,
      );
      const durationNs =
        allMs === undefined ? Math.min(drawnMs * MS, Math.floor(windowNs / 3)) : drawDurationMs(...allMs) * MS;
      if (occurrence === 0) at = Math.max(0, Math.min(at, windowNs - durationNs));
      if (at + durationNs > windowNs) break;
      schedule.push({
        kind: fault.name,
        at,
        durationNs,
        asked: fault.draw(parameters, occurrence, nodes) as ScheduledFault['asked'],
      });
      at += durationNs + drawGapNs(occurrence + 1);
    }
  }
  return schedule.sort((a, b) => a.at - b.at || (a.kind < b.kind ? -1 : 1));
}

/**
 * Adds faults that are held on the leader until a failover, for at most `limitNs`: one at the start, then one about
 * every `everyNs`. Other faults end before each, because they could keep the remaining nodes from electing a leader.
 */
export function addFailoverFaults(
  schedule: readonly ScheduledFault[],
  seed: number,
  kinds: readonly Fault[],
  nodes: readonly NodeId[],
  { windowNs, everyNs, limitNs }: { readonly [time in 'windowNs' | 'everyNs' | 'limitNs']: number },
): ScheduledFault[] {
  // A partition comes first: it alone leaves the old leader serving its clients.
  const failoverKinds = kinds.filter(({ leaderParams }) => leaderParams !== undefined);
  failoverKinds.sort((a, b) => Number(b.traits.messages === 'blocked') - Number(a.traits.messages === 'blocked'));
  const held: ScheduledFault[] = [];
  const firstAt = Math.min(FIRST_HOLD_NS, Math.floor(windowNs / 25), schedule[0]?.at ?? 0);
  for (let at = firstAt; at === firstAt || at + everyNs / 2 < windowNs; at += everyNs) {
    const fault = failoverKinds[held.length % failoverKinds.length];
    if (fault === undefined) return [...schedule];
    const drawn = fault.draw(draws(seed, 'nemesis.failover'), held.length, nodes) as object;
    held.push({
      kind: fault.name,
      at,
      durationNs: limitNs,
      asked: { ...drawn, ...fault.leaderParams },
      until: 'failover',
    });
  }
  const shortened = schedule.map((planned) => {
    const nextAt = held[Math.floor((planned.at - firstAt) / everyNs) + 1]?.at ?? windowNs;
    return { ...planned, durationNs: Math.min(planned.durationNs, nextAt - planned.at) };
  });
  return [...held, ...shortened].sort((a, b) => a.at - b.at);
}
