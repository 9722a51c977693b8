/**
 * Cuts a trial with many rounds down to the round that caused its failure. Each round begins with a cluster that
 * serves, so it can stand alone, and then runs in a fraction of the time.
 *
 * A script of the round keeps its calls, and the round as drawn keeps its waits. Both are tried, because a failure may
 * need either: certain calls, or an election that now takes longer.
 */

import { MS } from '../../../history/time-units.ts';
import { crashPointOf, withCrashPoint } from '../../../nemesis/crash-point.ts';
import { compactsLogs, crashesNodes } from '../../../nemesis/lookup.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import { holdMsOf } from '../../../trial/spec/hold-time.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { whyNotScriptable } from '../../../workload/script/rules.ts';
import type { FrozenCall, FrozenFault } from '../../observed/freeze.ts';
import { varySpec } from '../../repro/varied-spec.ts';
import { endOf, withSchedule } from '../../schedules.ts';
import { selectProofCalls } from '../servers/build-script.ts';
import { buildScriptWithoutIdleTime } from '../servers/idle-time.ts';
import type { FailingRun } from './step.ts';

/** How long clients run before the first fault, and after the last. */
const LEAD_NS = 500 * MS;
const TAIL_NS = 1000 * MS;
/** A race may recur with only one seed in twenty. That is worth the runs if its round is known. */
const SEEDS = { likelyRounds: 3, knownRound: 50, laterGuesses: 2 };

export function* proposeFewerRounds(failing: FailingRun): Iterable<CompleteSpec> {
  const { spec, calls, proof } = failing;
  const { likely, wider } = listSuspects(failing);
  const [likeliest] = likely;
  if (likeliest === undefined) return;
  if (proof.positions.length > 0) yield* buildScripts(failing, likeliest, () => false);
  const onDisk = selectFaultsOnDisk(failing);
  const lastChanges = onDisk.map(({ fault }) =>
    calls.findLast(({ endNs, mayHaveChanged }) => mayHaveChanged && endNs < fault.at),
  );
  // A lease may have been granted long before its round. Its failures depend on timers, and not on a race.
  const hasLeases = Boolean(holdMsOf(spec));
  const isGrant = ({ call, mayHaveChanged }: FrozenCall): boolean =>
    hasLeases && mayHaveChanged && proof.keys.includes(call.key);
  const buildTrials = (faults: readonly FrozenFault[]): CompleteSpec[] => {
    const [fromNs, toNs] = spanOf(faults);
    const drawn = keepRoundSteps(spec, faults);
    const isKept = (frozen: FrozenCall): boolean =>
      frozen.call.at <= toNs && (frozen.call.at >= fromNs || isGrant(frozen));
    const scripts = buildScripts(failing, faults, isKept);
    return drawn.schedule.length < spec.schedule.length ? [...scripts, drawn] : scripts;
  };
  const first = buildTrials(likeliest);
  const others = [
    ...(onDisk.length > 0 ? buildScripts(failing, onDisk, (frozen) => lastChanges.includes(frozen)) : []),
    ...likely.slice(1).flatMap(buildTrials),
  ];
  yield* withSeeds([...first, ...others], SEEDS.likelyRounds);
  const isRoundKnown = likely.length === 1 && proof.positions.length > 0 && proof.toNs <= spanOf(likeliest)[1];
  if (isRoundKnown && !hasLeases) yield* withSeeds(first.slice(0, 1), SEEDS.knownRound);
  yield* withSeeds(wider.flatMap(buildTrials), SEEDS.laterGuesses);
}

/** A script of the faults, the proof, and the calls that `isKept` selects. Empty if the workload allows no script. */
function buildScripts(
  { spec, calls, proof }: FailingRun,
  faults: readonly FrozenFault[],
  isKept: (frozen: FrozenCall) => boolean,
): CompleteSpec[] {
  if (whyNotScriptable(workloadOf(spec), spec.options) !== null) return [];
  const kept = calls.filter(
    (frozen, position) => proof.positions.includes(position) || (frozen.call.at <= proof.toNs && isKept(frozen)),
  );
  const schedule = faults.map(({ fault }) => fault);
  return [buildScriptWithoutIdleTime(spec, kept, schedule)];
}

function* withSeeds(specs: readonly CompleteSpec[], seeds: number): Iterable<CompleteSpec> {
  for (let offset = 0; offset < seeds; offset++)
    for (const spec of specs) yield { ...spec, seed: varySpec(spec, offset).seed };
}

/** Damage to one replica may take several rounds. These faults have changed the files of the node that showed it. */
function selectFaultsOnDisk({ faults, proof: { node, fromNs, toNs } }: FailingRun): FrozenFault[] {
  return faults.filter(
    ({ fault }) =>
      (crashesNodes(fault) || compactsLogs(fault)) &&
      fault.recorded?.nodes.includes(node ?? '') &&
      endOf(fault) >= fromNs &&
      fault.at <= toNs,
  );
}

/** The faults of single rounds, and of pairs of rounds. Damage is mostly done to the last change of the proof. */
function listSuspects({ spec, calls, faults, proof }: FailingRun): Record<'likely' | 'wider', FrozenFault[][]> {
  const numberOf = ({ index }: FrozenFault): number | undefined => spec.schedule[index]?.round?.number;
  const rounds = [
    ...Map.groupBy(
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
  const selectRounds = (...guesses: number[][]): FrozenFault[][] =>
    [...new Map(guesses.map((guess) => [guess.join(), guess])).values()]
      .filter((guess) => guess[0] !== guess[1] && guess.every((round) => round in rounds && round <= shown))
      .map((guess) => guess.flatMap((round) => rounds[round] ?? []));
  return {
    likely: selectRounds([changed], [shown]),
    wider: selectRounds([changed - 1, changed], [changed, changed + 1], [changed, shown]),
  };
}

const spanOf = (faults: readonly FrozenFault[]): [fromNs: number, toNs: number] => [
  Math.max(0, (faults[0]?.fault.at ?? 0) - LEAD_NS),
  Math.max(0, ...faults.map(({ fault }) => endOf(fault))) + TAIL_NS,
];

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
