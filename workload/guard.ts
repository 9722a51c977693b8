/**
 * Catches the errors of a user's workload. It runs in callbacks of timers and connections, where nothing else would.
 */

import { type Reason, ReasonError } from '../history/reasons/reason.ts';
import type { KnownWorkload } from './registry.ts';

/**
 * Reports the first error to `onError`, which must stop the clients. That call and all later ones return a placeholder,
 * such as an operation named `supportedOperation`, which is never run.
 */
export function guardWorkload(
  workload: KnownWorkload,
  supportedOperation: string,
  onError: (reason: Reason) => void,
): KnownWorkload {
  let hasEnded = false;
  const guard =
    <Args extends unknown[], Result>(call: (...args: Args) => Result, placeholder: Result) =>
    (...args: Args): Result => {
      try {
        return hasEnded ? placeholder : call.apply(workload, args);
      } catch (error) {
        // Only a ReasonError carries an explanation for the verdict.
        if (!(error instanceof ReasonError)) throw error;
        hasEnded = true;
        onError(error.reason);
        return placeholder;
      }
    };
  // These are the workload's callbacks that run during a trial.
  const { next, last, sees, readOn } = workload;
  return {
    ...workload,
    next: guard(next, { f: supportedOperation }),
    ...(last && { last: guard(last, []) }),
    ...(sees && { sees: guard(sees, null) }),
    ...(readOn && { readOn: guard(readOn, null) }),
  };
}
