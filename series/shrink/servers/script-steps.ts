/**
 * The steps that turn a failing run into a script, and shorten it. A run takes seconds, so they begin with the best
 * guess: the calls of the proof alone, with the faults around them.
 */

import { MS } from '../../../history/time-units.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { isReadOnlyOperation, keysOf } from '../../../workload/operation-kinds.ts';
import { aimCrashPoint, buildScript, useFewerClients, waitedForTimer } from './build-script.ts';
import { hasDistinctiveValues, withDistinctiveValues } from './distinctive-values.ts';
import type { FrozenCall, FrozenFault, FrozenProof } from './freeze.ts';
import { MILDER_FAULTS } from './milder-faults.ts';
import { SHORTER_WAITS } from './shorter-waits.ts';
import type { FailingRun, ShrinkStep } from './step.ts';

export const FIRST_SCRIPT: ShrinkStep = { name: 'a script', propose: proposeFirstScripts, variations: 2, trials: 24 };

const FEWER_FAULTS: ShrinkStep = { name: 'fewer faults', propose: proposeFewerFaults, variations: 0, trials: 10 };

export const SCRIPT_STEPS: readonly ShrinkStep[] = [
  FEWER_FAULTS,
  { name: 'the end of the proof', propose: proposeEndOfProof, variations: 5, trials: 6 },
  { name: 'fewer calls', propose: proposeFewerCalls, variations: 0, trials: 30 },
  FEWER_FAULTS,
  SHORTER_WAITS,
  ...MILDER_FAULTS,
  { name: 'distinctive values', propose: proposeDistinctiveValues, variations: 1, trials: 2 },
];

/** A fault lasts this much longer than the proof, in case an answer now comes later. */
const SLACK_NS = 50 * MS;
/** A proof of at most this many calls stays whole, even if the final reads could replace one of them. */
const SMALL_PROOF = 3;

const selectProofCalls = (calls: readonly FrozenCall[], { positions }: FrozenProof): FrozenCall[] =>
  calls.filter((_, position) => positions.includes(position));

/** The proof's calls, and those before its end that `isKept` selects. */
function selectCalls({ calls, proof }: FailingRun, isKept: (frozen: FrozenCall) => boolean): FrozenCall[] {
  return calls.filter((frozen, at) => proof.positions.includes(at) || (frozen.call.at <= proof.toNs && isKept(frozen)));
}

/** The faults until the end of the proof. */
function selectEarlierFaults(faults: readonly FrozenFault[], { toNs }: FrozenProof): FrozenFault[] {
  return faults
    .filter(({ fault }) => fault.at <= toNs)
    .map(({ fault, ...rest }) => {
      const isLonger = fault.at + fault.durationNs > toNs + 2 * SLACK_NS;
      return { ...rest, fault: isLonger ? { ...fault, durationNs: Math.round(toNs + SLACK_NS - fault.at) } : fault };
    });
}

/** The faults during the proof, or else the last one before it. */
function selectNearFaults(faults: readonly FrozenFault[], proof: FrozenProof): FrozenFault[] {
  const earlier = selectEarlierFaults(faults, proof);
  const during = earlier.filter(({ fault }) => fault.at + fault.durationNs >= proof.fromNs);
  return during.length > 0 ? during : earlier.slice(-1);
}

const buildAimedScript = (spec: CompleteSpec, calls: readonly FrozenCall[], faults: readonly FrozenFault[]) =>
  buildScript(
    spec,
    calls,
    faults.map((fault) => aimCrashPoint(fault, calls)),
  );

function* proposeFirstScripts(failing: FailingRun): Iterable<CompleteSpec> {
  const { spec, calls, faults, proof, proofs } = failing;
  if (spec.script !== undefined) return;
  const earlier = selectEarlierFaults(faults, proof);
  const isOnProofKey = ({ call }: FrozenCall): boolean => keysOf(call).some((key) => proof.keys.includes(key));
  // Without a proof, suspect the last change before each fault, and before the failure.
  const lastChanges = [...earlier.map(({ struckNs }) => struckNs), proof.toNs].map((ns) =>
    calls.findLast(({ call, mayHaveChanged }) => mayHaveChanged && call.at < ns),
  );
  // A checkpoint works on what earlier ones have stored, so the key's earlier changes matter. The final reads follow.
  const timerGuesses = selectNearFaults(faults, proof)
    .filter(waitedForTimer)
    .slice(-1)
    .map((crash): [FrozenCall[], FrozenFault[]] => [
      calls.filter((frozen) => frozen.mayHaveChanged && isOnProofKey(frozen) && frozen.call.at < crash.struckNs),
      [crash],
    ]);
  const guesses: (readonly [readonly FrozenCall[], FrozenFault[]])[] = [
    ...timerGuesses,
    [useFewerClients(spec, selectProofCalls(calls, proof)), selectNearFaults(faults, proof)],
    [selectCalls(failing, (frozen) => proof.positions.length === 0 && lastChanges.includes(frozen)), earlier],
    [selectCalls(failing, (frozen) => frozen.mayHaveChanged && isOnProofKey(frozen)), earlier],
    ...proofs.slice(1).map((other) => [selectProofCalls(calls, other), selectNearFaults(faults, other)] as const),
    // A read may matter too: it can fill a cache.
    [
      selectCalls(
        failing,
        (frozen) => isOnProofKey(frozen) && (frozen.mayHaveChanged || isReadOnlyOperation(frozen.call)),
      ),
      earlier,
    ],
    [selectCalls(failing, ({ mayHaveChanged }) => mayHaveChanged), earlier],
  ];
  for (const [keptCalls, keptFaults] of guesses)
    yield withDistinctiveValues(buildAimedScript({ ...spec, deletes: false }, keptCalls, keptFaults));
  // The run as it was, with its values and crash points.
  yield buildScript(
    spec,
    selectCalls(failing, () => true),
    earlier.map(({ fault }) => fault),
  );
}

function* proposeFewerFaults({ spec, calls, faults, proof }: FailingRun): Iterable<CompleteSpec> {
  const near = selectNearFaults(faults, proof);
  const subsets = [near.slice(0, 1), near, ...faults.map((_, at) => faults.toSpliced(at, 1)).reverse()];
  for (const kept of subsets)
    if (kept.length < spec.schedule.length)
      yield buildScript(
        spec,
        calls,
        kept.map(({ fault }) => fault),
      );
}

/** A longer proof often begins with calls that only set up an old value. Its last change and what follows may do. */
function proposeEndOfProof({ spec, calls, faults, proof }: FailingRun): CompleteSpec[] {
  const proofCalls = selectProofCalls(calls, proof);
  const lastChange = proofCalls.findLastIndex(({ mayHaveChanged }) => mayHaveChanged);
  if (proofCalls.length <= SMALL_PROOF || lastChange < 0 || proofCalls.length - lastChange > SMALL_PROOF) return [];
  return [buildAimedScript(spec, useFewerClients(spec, proofCalls.slice(lastChange)), faults)];
}

/** Delta debugging: without all calls beside the proof, then without each half of them, each quarter, and so on. */
function* proposeFewerCalls({ spec, calls, faults, proof }: FailingRun): Iterable<CompleteSpec> {
  const proofCalls = selectProofCalls(calls, proof);
  const others = calls.filter((call) => !proofCalls.includes(call));
  for (const removable of proofCalls.length <= SMALL_PROOF ? [others] : [others, proofCalls])
    for (let size = removable.length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
      for (let from = 0; from < removable.length; from += size) {
        const removed = new Set(removable.slice(from, from + size));
        yield buildAimedScript(
          spec,
          calls.filter((call) => !removed.has(call)),
          faults,
        );
      }
}

function proposeDistinctiveValues({ spec }: FailingRun): CompleteSpec[] {
  const renamed = withDistinctiveValues(spec);
  return !hasDistinctiveValues(spec) && hasDistinctiveValues(renamed) ? [renamed] : [];
}
