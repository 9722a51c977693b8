/** A workload runs inside the callbacks of timers and connections, where nothing would catch its mistakes. */

import { type Reason, ReasonError } from '../history/reasons/reason.ts';
import type { KnownWorkload } from './registry.ts';

/**
 * Reports the first mistake to `end`, which must stop the clients. The mistaken call returns a placeholder, such as an
 * operation called `supported`, which is never run.
 */
export function guarded(workload: KnownWorkload, supported: string, end: (reason: Reason) => void): KnownWorkload {
  let hasEnded = false;
  const guard =
    <Given extends unknown[], Result>(call: (...given: Given) => Result, placeholder: Result) =>
    (...given: Given): Result => {
      try {
        return hasEnded ? placeholder : call.apply(workload, given);
      } catch (error) {
        if (!(error instanceof ReasonError)) throw error;
        hasEnded = true;
        end(error.reason);
        return placeholder;
      }
    };
  const { next, last, sees, readOn } = workload;
  return {
    ...workload,
    next: guard(next, { f: supported }),
    ...(last && { last: guard(last, []) }),
    ...(sees && { sees: guard(sees, null) }),
    ...(readOn && { readOn: guard(readOn, null) }),
  };
}
