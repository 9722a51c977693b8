/**
 * Rearranges a drawn schedule so that its faults run one after another, with fault-free gaps between them. Each such
 * slot is a "turn", and holds one fault or an overlapping pair. schedule.ts draws each kind on its own timeline, so
 * faults pile up, and a real store, which needs seconds to recover, would hardly serve at all.
 */

import { MS } from '../../history/time-units.ts';
import { chance, draws } from '../../runtime/draw.ts';
import { type ScheduledFault, SERVICE_WAIT_MAX_NS } from './schedule.ts';

export interface TurnOptions {
  readonly seed: number;
  readonly windowNs: number;
  /** How much longer the trial may get, so that each kind of fault meets a system that serves. */
  readonly extraNs: number;
  /** Whether a turn may hold two faults that overlap. */
  readonly hasPairs: boolean;
  /** No fault is shortened to less than this. */
  readonly lengthMinNs?: number | undefined;
}

const GAP_NS = { min: 600 * MS, max: 3000 * MS } as const;
const LENGTH_MIN_NS = 800 * MS;
const PAIR_PPM = 600_000;

/**
 * Each kind has one turn first; further faults follow while there is time. `failoverFaults` are those that last until a
 * failover. Returns null if the window is too short for a turn of each kind.
 */
export function arrangeInTurns(
  drawn: readonly ScheduledFault[],
  failoverFaults: readonly ScheduledFault[],
  { seed, windowNs, extraNs, hasPairs, lengthMinNs = LENGTH_MIN_NS }: TurnOptions,
): ScheduledFault[] | null {
  const kinds = [...Map.groupBy(drawn, ({ kind }) => kind).values()];
  // Round-robin: the first fault of every kind, then the second of every kind, and so on.
  const queue = kinds
    .flatMap((faults) => faults.map((fault, round) => ({ fault, round })))
    .sort((a, b) => a.round - b.round);
  const turnMinNs = lengthMinNs + GAP_NS.min;
  const schedule = failoverFaults.slice(0, 1);
  const laterFailovers = failoverFaults.slice(1);
  if (windowNs - (failoverFaults[0]?.at ?? 0) < kinds.length * turnMinNs) return null;

  // A fault waits up to `awaitServiceNs` for the store to serve. Only the wait of a required fault extends the trial.
  const required = { awaitServiceNs: Math.min(Math.floor(extraNs / kinds.length), SERVICE_WAIT_MAX_NS) };
  const optional = { awaitServiceNs: Math.min(Math.floor(extraNs / 2), SERVICE_WAIT_MAX_NS), optional: true };
  const drawPairing = draws(seed, 'nemesis.pairs');
  let freeAt = failoverFaults[0] === undefined ? 0 : failoverFaults[0].at + GAP_NS.min;
  /** The last turn's fault, if another may join it. */
  let unpaired: ScheduledFault | null = null;
  for (const [position, { fault, round }] of queue.entries()) {
    const at = Math.max(freeAt, fault.at);
    if (round === 0) {
      // The first fault of each kind must fit, and leave time for the kinds after it.
      const endsBy = windowNs - (kinds.length - 1 - position) * turnMinNs;
      const fittedAt = Math.min(at, endsBy - Math.min(fault.durationNs, lengthMinNs));
      const durationNs = Math.min(fault.durationNs, endsBy - fittedAt);
      unpaired = add({ ...fault, at: fittedAt, durationNs, ...(schedule.length > 0 && required) });
    } else if (
      hasPairs &&
      unpaired !== null &&
      unpaired.kind !== fault.kind &&
      chance(drawPairing(position), PAIR_PPM)
    ) {
      // Form a pair: this fault begins halfway through the previous one.
      const halfwayAt = unpaired.at + Math.floor(unpaired.durationNs / 2);
      if (halfwayAt + fault.durationNs <= windowNs) add({ ...fault, at: halfwayAt });
      unpaired = null;
    } else {
      // The fault gets its own turn, after a failover fault if one is due.
      const failover = at < windowNs && (laterFailovers[0]?.at ?? Infinity) <= at ? laterFailovers.shift() : undefined;
      if (failover !== undefined) {
        schedule.push({ ...failover, at, ...optional });
        freeAt = at + GAP_NS.min;
      }
      const next = { ...fault, at: Math.max(at, freeAt), ...optional };
      unpaired = next.at + next.durationNs <= windowNs ? add(next) : null;
    }
  }
  return schedule;

  function add(fault: ScheduledFault): ScheduledFault {
    // A single kind has gaps of its own.
    const gapNs = kinds.length === 1 ? 0 : Math.min(GAP_NS.max, Math.floor(fault.durationNs / 2));
    freeAt = Math.max(freeAt, fault.at + fault.durationNs + Math.max(GAP_NS.min, gapNs));
    schedule.push(fault);
    return fault;
  }
}
