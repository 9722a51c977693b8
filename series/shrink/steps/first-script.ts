/**
 * Turns a failing run into a script. A run takes seconds, so this begins with the best guess: the calls of the proof
 * alone, with the faults around them.
 */

import { touchesKey } from '../../../history/declarations/keys-and-values.ts';
import { isReadOnlyOperation } from '../../../history/declarations/questions.ts';
import { MS } from '../../../history/time-units.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { whyNotScriptable } from '../../../workload/script/rules.ts';
import type { FrozenCall, FrozenFault, FrozenProof } from '../../observed/freeze.ts';
import {
  buildAimedScript,
  buildScript,
  selectProofCalls,
  useFewerClients,
  waitedForTimer,
} from '../servers/build-script.ts';
import { withDistinctiveValues } from './distinctive-values.ts';
import type { FailingRun } from './step.ts';

/** A fault lasts this much longer than the proof, in case an answer now comes later. */
const SLACK_NS = 50 * MS;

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

export function* proposeFirstScripts(failing: FailingRun): Iterable<CompleteSpec> {
  const { spec, calls, faults, proof, proofs } = failing;
  if (whyNotScriptable(workloadOf(spec), spec.options) !== null) return;
  const earlier = selectEarlierFaults(faults, proof);
  const isOnProofKey = ({ call }: FrozenCall): boolean => proof.keys.some((key) => touchesKey(call, key));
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
