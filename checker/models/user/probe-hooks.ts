/** Withholds a pass from a user's model that can reject no answer of the history. */

import type { Invocation, Operation } from '../../../history/operation.ts';
import { dependsOnState, isReadOnly } from '../../../history/operation-names.ts';
import { because, buildVerdictReasons } from '../../../history/reasons/reason.ts';
import { isAcknowledgement, type ProbeHooks } from '../../porcupine-ts/src/probes/rejects-nothing.ts';
import type { Verdict } from '../../verdict.ts';

/** If the probe cannot prove a mistake in the model, the answers were still not judged, which is vacuous. */
export function createProbeHooks(operations: readonly Operation[]): ProbeHooks<unknown, Verdict> {
  return {
    isRead: (input) => isReadOnly((input as Invocation).f),
    reviseUntested(verdict) {
      const answered = operations.find(
        ({ f, outcome, result }) =>
          outcome === 'ok' && (dependsOnState(f) || result === false || !isAcknowledgement(result)),
      );
      if (answered === undefined) return verdict;
      return {
        ...verdict,
        outcome: 'vacuous',
        ...buildVerdictReasons([because('model-rejects-nothing', { name: answered.f })]),
      };
    },
  };
}
