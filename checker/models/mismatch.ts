/** How our clients record a compare-and-set that did not match. See registry.ts for how the checker uses it. */

import { type Completion, isFoundError, KEY_ABSENT_ERROR, type Operation } from '../../history/operation.ts';

/** The error that a register or key-value client records for a compare-and-set that was applied but did not match. */
export const MISMATCH = 'mismatch';

/** Converts a response to its recorded form: a compare-and-set that did not match is a definite failure. */
export function toRecordedCompletion(f: string, { outcome, result, error }: Completion): Completion {
  if (outcome !== 'ok') return { outcome, result: null, error };
  return f === 'cas' && result !== true
    ? { outcome: 'fail', result: null, error: error === KEY_ABSENT_ERROR ? KEY_ABSENT_ERROR : MISMATCH }
    : { outcome, result, error: null };
}

export function isObservedMismatch(operation: Pick<Operation, 'f' | 'outcome' | 'error'>): boolean {
  return (
    operation.f === 'cas' &&
    operation.outcome === 'fail' &&
    (operation.error === MISMATCH || operation.error === KEY_ABSENT_ERROR || isFoundError(operation.error))
  );
}

/** Other tools record a refused compare-and-set as a success that returned false. This gives it our form. */
export function normaliseRefusedCas(operation: Operation): Operation {
  const { f, outcome, result, error } = operation;
  if (f !== 'cas' || outcome !== 'ok' || result !== false) return operation;
  const completion = toRecordedCompletion(f, operation);
  return { ...operation, ...completion, ...(isFoundError(error) && { error }) };
}
