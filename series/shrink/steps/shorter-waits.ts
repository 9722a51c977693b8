/**
 * The step that cuts long waits out of a script. A wait that remains tells the reader that one of the store's timers
 * must fire there.
 */

import { MS, SECOND } from '../../../history/time-units.ts';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { aimCrashPoint, buildScript } from '../servers/build-script.ts';
import type { FailingRun } from './step.ts';

const SAVING_MIN_NS = 5 * SECOND;
const SHORT_WAIT_NS = 300 * MS;

/** Only waits without a fault are cut: to a moment, or else to the time in which a crash site is sure to come. */
export function* proposeShorterWaits({ spec, calls, faults }: FailingRun): Iterable<CompleteSpec> {
  const schedule = faults.map((fault) => aimCrashPoint(fault, calls));
  const periodNs = Math.max(SHORT_WAIT_NS, ...schedule.map((fault) => crashPointOf(fault)?.limitNs ?? 0));
  const steps = [...calls.map(({ call }) => ({ at: call.at, durationNs: 0 })), ...schedule].sort((a, b) => a.at - b.at);
  const waits: { readonly endsAt: number; readonly ns: number }[] = [];
  let busyUntil = 0;
  for (const { at, durationNs } of steps) {
    waits.push({ endsAt: at, ns: at - busyUntil });
    busyUntil = Math.max(busyUntil, at + durationNs);
  }
  for (const { endsAt, ns } of waits.sort((a, b) => b.ns - a.ns))
    for (const savedNs of [ns - SHORT_WAIT_NS, ns - periodNs].filter((saved) => saved >= SAVING_MIN_NS)) {
      const move = <Step extends { readonly at: number }>(step: Step): Step =>
        step.at < endsAt ? step : { ...step, at: step.at - savedNs };
      yield buildScript(
        spec,
        calls.map(({ call }) => ({ call: move(call) })),
        schedule.map(move),
      );
    }
}
