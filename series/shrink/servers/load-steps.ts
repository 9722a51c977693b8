/**
 * The steps for a failure that no script shows, or whose workload cannot have one. Clients keep drawing their
 * operations, so any change alters all that follows it, and candidates are also tried with other seeds.
 */

import { MS } from '../../../history/time-units.ts';
import { dropRecordedTargets } from '../../../nemesis/rerun/targeting.ts';
import { qualifiedFaultName } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { trimToFaults } from '../processes/candidates.ts';
import type { FrozenFault } from './freeze.ts';
import { MILDER_FAULTS } from './milder-faults.ts';
import type { FailingRun, ShrinkStep } from './step.ts';

/** Operations come last, because a change to the faults gives them other times. */
export const LOAD_STEPS: readonly ShrinkStep[] = [
  { name: 'an earlier end', propose: proposeEarlierEnds, variations: 0, trials: 3 },
  { name: 'no faults', propose: proposeNoFaults, variations: 0, trials: 1 },
  { name: 'fewer faults', propose: proposeFewerFaults, variations: 5, trials: 20 },
  ...MILDER_FAULTS,
  { name: 'fewer operations', propose: proposeFewerOperations, variations: 1, trials: 16 },
];

/** Once the bug is fixed, the store needs this time after the last fault to show that it serves. */
const TAIL_NS = 500 * MS;

const endOf = ({ fault }: FrozenFault): number => fault.at + fault.durationNs;

/**
 * Truncating a trial changes no earlier event, so even the rarest failure stays. It may end before the proof is
 * complete, because the final reads may expose the same damage.
 */
function proposeEarlierEnds(failing: FailingRun): CompleteSpec[] {
  const { spec, proof, faults } = failing;
  const ends = faults.map(endOf).filter((endNs) => endNs >= proof.fromNs && endNs <= proof.toNs);
  return [...ends.slice(0, 1), ...ends.slice(-1), proof.toNs]
    .map((endNs) => truncateAfter(failing, Math.max(0, endNs)))
    .filter(({ timeMs, schedule }) => timeMs < 0.8 * spec.timeMs || schedule.length < spec.schedule.length);
}

function truncateAfter({ spec, faults }: FailingRun, endNs: number): CompleteSpec {
  const lastIndex = Math.max(-1, ...faults.filter(({ fault }) => fault.at < endNs).map(({ index }) => index));
  const schedule = spec.schedule.slice(0, lastIndex + 1);
  const timeMs = Math.min(spec.timeMs, Math.ceil((endNs + TAIL_NS) / MS));
  return { ...spec, timeMs, faults: [...new Set(schedule.map(qualifiedFaultName))], schedule };
}

function proposeNoFaults({ spec }: FailingRun): CompleteSpec[] {
  return spec.schedule.length === 0 ? [] : [trimToFaults(spec, [])];
}

/** Keeps the faults nearest to either end of the proof. They choose their nodes afresh, since the seed may change. */
function proposeFewerFaults({ spec, faults, proof }: FailingRun): CompleteSpec[] {
  const distanceOf = (frozen: FrozenFault): number =>
    Math.min(...[proof.fromNs, proof.toNs].map((ns) => Math.max(0, frozen.fault.at - ns, ns - endOf(frozen))));
  const suspects = faults
    .toSorted((a, b) => distanceOf(a) - distanceOf(b))
    .map(({ fault, index }) => ({
      ...dropRecordedTargets(fault),
      rushNs: spec.schedule[index]?.rushNs,
      paired: spec.schedule[index]?.paired,
    }));
  const likeliest = [1, 2, Math.ceil(suspects.length / 2)].map((count) => suspects.slice(0, count));
  const withoutOne = suspects.map((_, at) => suspects.toSpliced(at, 1)).reverse();
  return [...likeliest, ...withoutOne]
    .filter(({ length }) => length > 0 && length < spec.schedule.length)
    .map((kept) => trimToFaults({ ...spec, operations: null }, kept));
}

function proposeFewerOperations({ spec, calls, proof: { positions } }: FailingRun): CompleteSpec[] {
  // Each filter selects the operations to keep beside the proof. Those that keep the beginning change the least.
  const filters: ((position: number) => boolean)[] = [
    () => false,
    (position) => position < Math.min(...positions),
    (position) => position < Math.max(...positions),
    (position) => position >= calls.length / 2,
    (position) => position < calls.length / 2,
  ];
  return filters
    .map((isKept) => calls.filter((_, position) => positions.includes(position) || isKept(position)))
    .filter(({ length }) => length < 0.9 * calls.length)
    .map((kept) => ({ ...spec, operations: kept.map(({ drawnAs }): [number, number] => [...drawnAs]) }));
}
