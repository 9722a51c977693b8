/**
 * How the history of a trial's clients is judged, at its end and whenever its record is judged again.
 *
 * A workload of transactions names the model `list-append` or `rw-register`. Each of its operations is one transaction,
 * a list of steps:
 *
 *     next: ({ key, unique }) => ({ f: 'txn', value: [['append', 'x', 7], ['r', 'y', null]] })
 *
 * with the steps `["append", key, element]` and `["r", key, null]` for lists, and `["w", key, value]` and `["r", key,
 * null]` for registers. No element is appended to a key twice, and no value written twice (`Turn.unique`). A
 * transaction that committed returns the same steps with the values read in place of null: `["r", "y", [1, 2]]`, or
 * null for a missing key. It fails only if it can never commit; reading its writes then violates read committed. An
 * unknown outcome is `info`.
 *
 * The system says which isolation level it promises (`guarantees.isolation`, which may depend on its options); the
 * default is strict serializability. The verdict is a violation if that level is broken, and reports all levels in
 * `Verdict.isolation`. A spec's `expect` takes the place of the system's promise.
 */

import type { JudgeOptions } from '../../checker/judge-options.ts';
import { findBuiltInModel, modelTraits } from '../../checker/models/registry.ts';
import { modelOf, type SpecNames, systemOf, workloadOf } from '../spec/definitions.ts';
import { parseExpectations } from '../spec/expect.ts';
import { holdMsOf } from '../spec/hold-time.ts';
import type { Spec } from '../spec/schema.ts';
import { clockFaultsOf, type SpecWithClocks } from './clock-faults.ts';

export function buildJudgeOptions(spec: SpecWithClocks & Pick<Spec, 'expect' | 'check'>): JudgeOptions {
  const { isolation, rangeSnapshots } = systemOf(spec).guarantees ?? {};
  const usual = modelOf(spec);
  const model = (rangeSnapshots && spec.model === undefined && modelTraits(usual).snapshotVariant) || usual;
  const hasLevels = findBuiltInModel(model)?.acceptedOptions?.includes('isolation');
  const holdMs = holdMsOf(spec);
  return {
    model,
    ...(holdMs !== undefined && { holdMs }),
    ...clockFaultsOf(spec),
    ...(isolation === undefined || !hasLevels ? {} : { expect: [isolation] }),
    ...(spec.expect === undefined ? {} : { expect: parseExpectations(spec.expect) }),
    timeMs: spec.check.timeMs,
    memoryBytes: spec.check.memoryMb * 1e6,
  };
}

/**
 * Whether the model reports data that the final reads lack, so that a store that merely lags could fail it. For a
 * user's checker, only the workload can tell.
 */
export function checksForMissingData(spec: SpecNames): boolean {
  const model = modelOf(spec);
  const isEventuallyConsistent = (): boolean => workloadOf(spec).agreesInMs !== undefined;
  // `own` is the user's code: a state machine, or a function that judges a whole history.
  if (typeof model !== 'string') return typeof model.own === 'function' && isEventuallyConsistent();
  if (model === 'auto') return isEventuallyConsistent();
  return ['repeated', 'converging'].includes(modelTraits(model).finalReads);
}

/** How to judge a history whose final reads are not over. */
export function buildUnfinishedJudgeOptions(spec: Parameters<typeof buildJudgeOptions>[0]): JudgeOptions {
  const options = buildJudgeOptions(spec);
  return typeof options.model === 'object' && !checksForMissingData(spec) ? options : { ...options, cutShort: true };
}
