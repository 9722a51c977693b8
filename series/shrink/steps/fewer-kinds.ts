/** Removes whole kinds of fault. Most kinds play no part in a failure, and one candidate removes many faults. */

import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { trimToFaults } from '../../schedules.ts';
import type { FailingRun } from './step.ts';

/** In the order of each kind's first fault. "kill:cache" is a kill. */
export const groupByKind = (faults: readonly ScheduledFault[]): ScheduledFault[][] => [
  ...Map.groupBy(faults, ({ kind }) => kind.split(':')[0]).values(),
];

/** The trial without one kind, the most frequent kind first. */
export function proposeFewerKinds({ spec }: FailingRun): CompleteSpec[] {
  const kinds = groupByKind(spec.schedule).sort((a, b) => b.length - a.length);
  if (kinds.length < 2) return [];
  const without = (dropped: ScheduledFault[]) => spec.schedule.filter((fault) => !dropped.includes(fault));
  return kinds.map((dropped) => trimToFaults(spec, without(dropped)));
}
