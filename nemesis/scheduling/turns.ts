/**
 * Makes drawn faults take turns. On independent timelines they pile up, and a real store, which needs seconds to
 * recover, then hardly serves at all.
 */

import { groupBy } from '../../history/lists.ts';
import { MS } from '../../history/time-units.ts';
import { chance, draws } from '../../seed/draw.ts';
import { type ScheduledFault, SERVICE_WAIT_MAX_NS } from './schedule.ts';

export interface Turns {
  readonly seed: number;
  readonly windowNs: number;
  /** How much longer the trial may get, so that each kind of fault meets a system that serves. */
  readonly extraNs: number;
  /** Whether a turn may hold two faults that overlap. */
  readonly hasPairs: boolean;
  /** No fault is shortened to less than this. */
  readonly lengthMinNs?: number | undefined;
}

const CALM_NS = { min: 600 * MS, max: 3000 * MS } as const;
const LENGTH_MIN_NS = 800 * MS;
const PAIR_PPM = 600_000;

/**
 * Each kind has one turn first; further faults follow while there is time. `held` are those that last until a failover.
 * Null if the window is too short for a turn of each kind.
 */
export function inTurns(
  drawn: readonly ScheduledFault[],
  held: readonly ScheduledFault[],
  { seed, windowNs, extraNs, hasPairs, lengthMinNs = LENGTH_MIN_NS }: Turns,
): ScheduledFault[] | null {
  const kinds = [...groupBy(drawn, ({ kind }) => kind).values()];
  const queue = kinds
    .flatMap((faults) => faults.map((fault, round) => ({ fault, round })))
    .sort((a, b) => a.round - b.round);
  const turnMinNs = lengthMinNs + CALM_NS.min;
  const schedule = held.slice(0, 1);
  const holds = held.slice(1);
  if (windowNs - (held[0]?.at ?? 0) < kinds.length * turnMinNs) return null;

  const required = { awaitServiceNs: Math.min(Math.floor(extraNs / kinds.length), SERVICE_WAIT_MAX_NS) };
  const optional = { awaitServiceNs: Math.min(Math.floor(extraNs / 2), SERVICE_WAIT_MAX_NS), optional: true };
  const pairs = draws(seed, 'nemesis.pairs');
  let freeAt = held[0] === undefined ? 0 : held[0].at + CALM_NS.min;
  /** The last turn's fault, if another may join it. */
  let single: ScheduledFault | null = null;
  for (const [which, { fault, round }] of queue.entries()) {
    const at = Math.max(freeAt, fault.at);
    if (round === 0) {
      const endsBy = windowNs - (kinds.length - 1 - which) * turnMinNs;
      const fittedAt = Math.min(at, endsBy - Math.min(fault.durationNs, lengthMinNs));
      const durationNs = Math.min(fault.durationNs, endsBy - fittedAt);
      single = add({ ...fault, at: fittedAt, durationNs, ...(schedule.length > 0 && required) });
    } else if (hasPairs && single !== null && single.kind !== fault.kind && chance(pairs(which), PAIR_PPM)) {
      const halfwayAt = single.at + Math.floor(single.durationNs / 2);
      if (halfwayAt + fault.durationNs <= windowNs) add({ ...fault, at: halfwayAt });
      single = null;
    } else {
      const hold = at < windowNs && (holds[0]?.at ?? Infinity) <= at ? holds.shift() : undefined;
      if (hold !== undefined) {
        schedule.push({ ...hold, at, ...optional });
        freeAt = at + CALM_NS.min;
      }
      const next = { ...fault, at: Math.max(at, freeAt), ...optional };
      single = next.at + next.durationNs <= windowNs ? add(next) : null;
    }
  }
  return schedule;

  function add(fault: ScheduledFault): ScheduledFault {
    // A single kind has gaps of its own.
    const calmNs = kinds.length === 1 ? 0 : Math.min(CALM_NS.max, Math.floor(fault.durationNs / 2));
    freeAt = Math.max(freeAt, fault.at + fault.durationNs + Math.max(CALM_NS.min, calmNs));
    schedule.push(fault);
    return fault;
  }
}
