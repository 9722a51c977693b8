/** Cuts the time out of a script in which nothing happens any more, because its faults and calls were removed. */

import { MS } from '../../../history/time-units.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { FrozenCall } from '../../observed/freeze.ts';
import { endOf } from '../../schedules.ts';
import { buildScript } from './build-script.ts';

const BEFORE_FAULT_NS = 500 * MS;
const AFTER_CALL_NS = 50 * MS;
const RESTART_MS = 1000;

/** Times near a fault keep their distances. After it, there is room for a restart and two elections. */
export function buildScriptWithoutIdleTime(
  spec: CompleteSpec,
  calls: readonly FrozenCall[],
  schedule: readonly ScheduledFault[],
): CompleteSpec {
  const afterFaultNs = (RESTART_MS + 2 * (systemOf(spec).failoverMs ?? RESTART_MS)) * MS;
  const busy = [
    ...schedule.map((fault) => ({ from: fault.at - BEFORE_FAULT_NS, to: endOf(fault) + afterFaultNs })),
    ...calls.map(({ call }) => ({ from: call.at, to: call.at + AFTER_CALL_NS })),
  ].sort((a, b) => a.from - b.from);
  const cuts = [{ endsAt: 0, savedNs: 0 }];
  let busyUntil = 0;
  let savedNs = 0;
  for (const { from, to } of busy) {
    if (from > busyUntil) {
      savedNs += from - busyUntil;
      cuts.push({ endsAt: from, savedNs });
    }
    busyUntil = Math.max(busyUntil, to);
  }
  const move = <Step extends { readonly at: number }>(step: Step): Step => ({
    ...step,
    at: step.at - (cuts.findLast(({ endsAt }) => endsAt <= step.at)?.savedNs ?? 0),
  });
  return buildScript(
    spec,
    calls.map(({ call }) => ({ call: move(call) })),
    schedule.map(move),
  );
}
