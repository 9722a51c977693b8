/**
 * Cuts off the end of a trial. That changes no earlier event, so even the rarest simulated failure stays. The trial may
 * end before its proof is complete, because the final reads may expose the same damage.
 */

import { MS } from '../../../history/time-units.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { endOf, keepFaults } from '../../schedules.ts';
import type { FailingRun } from './step.ts';

/** Clients need this time to see the damage, and a fixed store needs it to show that it serves. */
const TAIL_MS = { quick: 1, load: 500, script: 0, flaky: 1500 };
const TIME_MIN_MS = 100;
/** A slow run is spent only on a trial that is at most this share as long, or has fewer faults. */
const WORTHWHILE_SHARE = 0.8;

export function proposeEarlierEnds({ spec, form, faults, proof }: FailingRun): CompleteSpec[] {
  const wholeNs = spec.timeMs * MS;
  const heals = faults.map(({ fault }) => endOf(fault)).filter((ns) => ns >= proof.fromNs && ns <= proof.toNs);
  const guesses =
    form === 'quick'
      ? [1.2 * proof.toNs + 50 * MS, ...[1 / 8, 1 / 4, 1 / 2, 3 / 4].map((share) => share * wholeNs)]
      : [Math.max(proof.toNs, wholeNs / 2)];
  const endAt = (endNs: number): CompleteSpec => {
    const lastIndex = Math.max(-1, ...faults.filter(({ fault }) => fault.at <= endNs).map(({ index }) => index));
    const timeMs = Math.min(spec.timeMs, Math.max(TIME_MIN_MS, Math.ceil(endNs / MS) + TAIL_MS[form]));
    return keepFaults({ ...spec, timeMs }, spec.schedule.slice(0, lastIndex + 1));
  };
  const limitMs = (form === 'quick' ? 1 : WORTHWHILE_SHARE) * spec.timeMs;
  return [...new Set([...heals.slice(0, 1), ...heals.slice(-1), proof.toNs, ...guesses])]
    .sort((a, b) => a - b)
    .map(endAt)
    .filter(({ timeMs, schedule }) => timeMs < limitMs || schedule.length < spec.schedule.length);
}
