/**
 * Cuts a trial with many rounds down to the round that caused its failure. Each round begins with a cluster that
 * serves, so it can stand alone, and then runs in a fraction of the time.
 *
 * A script of the round keeps its calls, and the round as drawn keeps its waits. Both are tried, because a failure may
 * need either: certain calls, or an election that now takes longer.
 */

import { groupBy } from '../../../history/lists.ts';
import { MS } from '../../../history/time-units.ts';
import { crashPointOf, withCrashPoint } from '../../../nemesis/crash-point.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { whyNotScriptable } from '../../../workload/script/rules.ts';
import { varySpec } from '../../repro/varied-spec.ts';
import { endOf, withSchedule } from '../schedules.ts';
import { buildScript, selectProofCalls } from '../servers/build-script.ts';
import type { FrozenCall, FrozenFault } from '../servers/freeze.ts';
import type { FailingRun } from './step.ts';

/** How long clients run before the first fault, and after the last. */
const LEAD_NS = 500 * MS;
const TAIL_NS = 1000 * MS;
/** Calls of the proof from outside the rounds follow each other this closely. */
const CALL_GAP_NS = 50 * MS;
const SEEDS_MAX = 12;

export function* proposeFewerRounds(failing: FailingRun): Iterable<CompleteSpec> {
  const { spec, calls, proof } = failing;
  const suspects = listSuspects(failing);
  const proofCalls = selectProofCalls(calls, proof);
  const isScriptable = whyNotScriptable(workloadOf(spec), spec.options) === null;
  if (isScriptable && proofCalls.length > 0)
    for (const faults of suspects.slice(0, 2)) yield buildRoundScript(spec, proofCalls, faults);
  for (let seed = 0; seed < SEEDS_MAX; seed++)
    // The likelier a suspect is, the more seeds it gets.
    for (const faults of suspects.filter((_, rank) => (seed + 1) % (rank + 1) === 0)) {
      const [fromNs, toNs] = spanOf(faults);
      const during = calls.filter(
        (frozen) =>
          proofCalls.includes(frozen) || (frozen.call.at >= fromNs && frozen.call.at <= Math.min(toNs, proof.toNs)),
      );
      if (isScriptable) yield withSeed(buildRoundScript(spec, during, faults), seed);
      yield withSeed(keepRoundSteps(spec, faults), seed);
    }
}

const withSeed = (spec: CompleteSpec, offset: number): CompleteSpec => ({ ...spec, seed: varySpec(spec, offset).seed });

/** The faults of one or two rounds, the likeliest first. Damage is mostly done to the last change of the proof. */
function listSuspects({ spec, calls, faults, proof }: FailingRun): FrozenFault[][] {
  const numberOf = ({ index }: FrozenFault): number | undefined => spec.schedule[index]?.round?.number;
  const rounds = [
    ...groupBy(
      faults.filter((fault) => numberOf(fault) !== undefined),
      numberOf,
    ).values(),
  ];
  const findRoundAt = (ns: number): number =>
    Math.max(
      0,
      rounds.findLastIndex(([first]) => (first?.fault.at ?? 0) <= ns),
    );
  const lastChange = selectProofCalls(calls, proof).findLast(({ mayHaveChanged }) => mayHaveChanged);
  const shown = findRoundAt(proof.toNs);
  const changed = findRoundAt(lastChange?.call.at ?? proof.toNs);
  const guesses = [[changed], [shown], [changed - 1, changed], [changed, changed + 1], [changed, shown]];
  const distinct = new Map(
    guesses
      .map((guess) => [...new Set(guess)].filter((round) => round >= 0 && round <= shown))
      .map((guess) => [guess.join(), guess]),
  );
  const planned = new Set(spec.schedule.map(({ round }) => round?.number)).size;
  return [...distinct.values()]
    .filter(({ length }) => length < planned)
    .map((guess) => guess.flatMap((round) => rounds[round] ?? []));
}

const spanOf = (faults: readonly FrozenFault[]): [fromNs: number, toNs: number] => [
  Math.max(0, (faults[0]?.fault.at ?? 0) - LEAD_NS),
  Math.max(0, ...faults.map(({ fault }) => endOf(fault))) + TAIL_NS,
];

/** Moves the faults to the start of a script, with the earlier calls just before them. */
function buildRoundScript(
  spec: CompleteSpec,
  calls: readonly FrozenCall[],
  faults: readonly FrozenFault[],
): CompleteSpec {
  const [fromNs, toNs] = spanOf(faults);
  const shiftNs = fromNs - CALL_GAP_NS * calls.filter(({ call }) => call.at < fromNs).length;
  const moved = calls.map(({ call }, position) => {
    // A later call may have had to wait for an election.
    const at =
      call.at < fromNs
        ? position * CALL_GAP_NS
        : Math.min(call.at, toNs + 4 * TAIL_NS + position * CALL_GAP_NS) - shiftNs;
    return { call: { ...call, at } };
  });
  return buildScript(
    spec,
    moved,
    faults.map(({ fault }) => ({ ...fault, at: fault.at - shiftNs })),
  );
}

/** A trial of only these steps, as they were drawn. Each crash waits for the site that it had reached. */
export function keepRoundSteps(spec: CompleteSpec, faults: readonly FrozenFault[]): CompleteSpec {
  const steps = faults
    .toSorted((a, b) => a.index - b.index)
    .flatMap(({ fault, index }): ScheduledFault[] => {
      const planned = spec.schedule[index];
      const point = crashPointOf(fault);
      return planned === undefined ? [] : [point ? withCrashPoint(planned, point) : planned];
    });
  const shiftNs = Math.max(0, (steps[0]?.at ?? 0) - LEAD_NS);
  const schedule = steps.map((step) => ({ ...step, at: step.at - shiftNs }));
  const timeMs = Math.ceil((Math.max(0, ...schedule.map(endOf)) + TAIL_NS) / MS);
  return withSchedule({ ...spec, operations: null, timeMs }, schedule);
}
