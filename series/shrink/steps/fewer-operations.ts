/** Removes drawn operations, or the calls of a script. */

import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { FrozenCall } from '../../observed/freeze.ts';
import { buildAimedScript, selectProofCalls, useFewerClients } from '../servers/build-script.ts';
import { type FailingRun, removeChunks } from './step.ts';

/** A proof of at most this many calls stays whole, even if the final reads could replace one of them. */
const SMALL_PROOF = 3;
const MANY_OPERATIONS = 10;

export function* proposeFewerOperations(failing: FailingRun): Iterable<CompleteSpec> {
  const { spec, form, faults, execution } = failing;
  if (form === 'quick') {
    // Listing the operations that ran drops those that were planned for after the trial's end.
    const performed = listOperations(execution?.performed ?? []);
    if (performed.length < (spec.operations?.length ?? Infinity)) yield { ...spec, operations: performed };
    for (const operations of removeChunks(spec.operations ?? [])) yield { ...spec, operations };
  } else
    for (const kept of listCallSubsets(failing))
      yield form === 'script'
        ? buildAimedScript(spec, kept, faults)
        : { ...spec, operations: listOperations(kept.map(({ drawnAs }) => drawnAs)) };
}

/** Operations on write-once keys share the sequence number of the one that they accompany. */
function listOperations(turns: readonly FrozenCall['drawnAs'][]): [number, number][] {
  return [...new Map(turns.map((turn) => [turn.join(), turn])).values()].map((turn) => [...turn]);
}

/** Removes the calls beside the proof first. */
function* listCallSubsets({ form, calls, proof }: FailingRun): Iterable<FrozenCall[]> {
  const proofCalls = selectProofCalls(calls, proof);
  const others = calls.filter((call) => !proofCalls.includes(call));
  // A script's earliest calls are the least suspect. A drawn load changes least if it keeps its beginning.
  for (const removable of proofCalls.length <= SMALL_PROOF ? [others] : [others, proofCalls])
    for (const rest of removeChunks(form === 'script' ? removable.toReversed() : removable))
      yield calls.filter((call) => rest.includes(call) || !removable.includes(call));
}

/** A longer proof often begins with calls that only set up an old value. Its last change and what follows may do. */
export function proposeEndOfProof({ spec, calls, faults, proof }: FailingRun): CompleteSpec[] {
  const proofCalls = selectProofCalls(calls, proof);
  const lastChange = proofCalls.findLastIndex(({ mayHaveChanged }) => mayHaveChanged);
  if (proofCalls.length <= SMALL_PROOF || lastChange < 0 || proofCalls.length - lastChange > SMALL_PROOF) return [];
  return [buildAimedScript(spec, useFewerClients(spec, proofCalls.slice(lastChange)), faults)];
}

/**
 * Some failures depend on byte offsets in a file, or on the order of two messages. Removing any one operation then
 * loses the failure, but half of the operations may fail in the same way with another seed.
 */
export function proposeHalves({ spec }: FailingRun): CompleteSpec[] {
  const { operations } = spec;
  if (operations === null || operations.length < MANY_OPERATIONS) return [];
  const half = Math.ceil(operations.length / 2);
  const halves = [operations.slice(half), operations.slice(0, half), operations.filter((_, at) => at % 2 === 0)];
  return halves.map((rest) => ({ ...spec, operations: rest }));
}
