/** Removes faults. The subsets are the same for every form of trial; only the trial around them differs. */

import { dropRecordedTargets } from '../../../nemesis/rerun/targeting.ts';
import { isRoundStep, qualifiedFaultName } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { FrozenFault } from '../../observed/freeze.ts';
import { endOf, keepFaults, trimToFaults, withSchedule } from '../../schedules.ts';
import { listRetargetedGuesses } from '../processes/guesses.ts';
import { buildScript } from '../servers/build-script.ts';
import { keepRoundSteps } from './fewer-rounds.ts';
import { type FailingRun, removeChunks } from './step.ts';

export function* proposeFewerFaults(failing: FailingRun): Iterable<CompleteSpec> {
  const { spec, form } = failing;
  for (const kept of listSubsets(failing)) {
    // For a slow trial, the experiment has tried no faults at all, and that is not worth many seeds.
    if (kept.length > 0 || form !== 'load') yield* buildTrials(failing, kept);
  }
  if (form === 'flaky') yield* listRetargetedGuesses(spec, spec.schedule);
}

export function proposeLikeliestFault(failing: FailingRun): CompleteSpec[] {
  const kept = listSubsets(failing).find(({ length }) => length === 1);
  return kept ? buildTrials(failing, kept) : [];
}

/** The smallest first, and among those of one size the nearest to the proof. Each keeps the order of the run. */
function listSubsets({ spec, faults, proof: { fromNs, toNs } }: FailingRun): FrozenFault[][] {
  const distanceOf = ({ fault }: FrozenFault, from: number, to = from): number =>
    Math.max(0, fault.at - to, from - endOf(fault));
  const distanceToEnds = (fault: FrozenFault): number => Math.min(distanceOf(fault, fromNs), distanceOf(fault, toNs));
  const suspects = faults.toSorted(
    (a, b) => distanceOf(a, fromNs, toNs) - distanceOf(b, fromNs, toNs) || distanceToEnds(a) - distanceToEnds(b),
  );
  const withoutOneKind = [...new Set(faults.map(({ fault }) => qualifiedFaultName(fault)))].map((name) =>
    faults.filter(({ fault }) => qualifiedFaultName(fault) !== name),
  );
  // All the suspects are fewer than the schedule if a fault found no target.
  const subsets = [suspects.slice(0, 1), suspects.slice(0, 2), ...removeChunks(suspects), ...withoutOneKind, suspects]
    .filter(({ length }) => length < spec.schedule.length)
    .map((subset) => faults.filter((fault) => subset.includes(fault)));
  const distinct = new Map(subsets.map((subset) => [subset.map(({ index }) => index).join(), subset]));
  return [...distinct.values()].sort((a, b) => a.length - b.length);
}

function buildTrials({ spec, form, calls }: FailingRun, kept: readonly FrozenFault[]): CompleteSpec[] {
  const schedule = kept.map(({ fault }) => fault);
  switch (form) {
    case 'quick':
      return [keepFaults(spec, schedule)];
    case 'script':
      return [buildScript(spec, calls, schedule)];
    case 'load': {
      if (spec.schedule.some(isRoundStep)) return [keepRoundSteps(spec, kept)];
      // The faults choose their nodes afresh, since the seed may change.
      const redrawn = kept.map(({ fault, index }) => ({
        ...dropRecordedTargets(fault),
        rushNs: spec.schedule[index]?.rushNs,
        paired: spec.schedule[index]?.paired,
      }));
      return [trimToFaults({ ...spec, operations: null }, redrawn)];
    }
    case 'flaky': {
      const trimmed = trimToFaults(spec, schedule);
      // A store may need the idle time, for example to fill its log.
      return trimmed.timeMs < spec.timeMs / 2 ? [trimmed, withSchedule(spec, schedule)] : [trimmed];
    }
  }
}
