/** Wraps each function of a user's workload, once. An operation that cannot be recorded as it is run ends the trial. */

import { putsValue } from '../../history/operation-names.ts';
import { because, ReasonError } from '../../history/reasons/reason.ts';
import { describeNonJsonPart } from '../../runtime/plain-data.ts';
import { messageOf, WrongResultError } from '../../runtime/user-code/user-results.ts';
import type { Workload } from '../../workload/workload.ts';
import { fieldsOf } from './file-checks.ts';

export function checkedWorkload(written: Workload): Workload {
  const wrapped =
    <Given extends unknown[], Result>(
      name: string,
      original: (...given: Given) => Result,
      check: (result: unknown) => void,
    ) =>
    (...given: Given): Result => {
      try {
        const result = original.apply(written, given);
        if (result instanceof Promise) throw new WrongResultError(result, 'a result at once: it must not be async');
        check(result);
        return result;
      } catch (error) {
        const reason = because('workload-mistaken', { name, workload: written.name, cause: messageOf(error) });
        throw new ReasonError(reason);
      }
    };
  const { next, last, sees, readOn } = written;
  return {
    ...fieldsOf('workload', written),
    next: wrapped('next', next, checkStep),
    ...(last && { last: wrapped('last', last, checkSteps) }),
    // Its result only goes back to the workload.
    ...(sees && { sees: wrapped('sees', sees, () => {}) }),
    ...(readOn && {
      readOn: wrapped('readOn', readOn, (step) => step === null || step === 'behind' || checkStep(step)),
    }),
  };
}

function checkSteps(steps: unknown): void {
  if (!Array.isArray(steps)) throw new WrongResultError(steps, 'a list of operations');
  for (const step of steps) checkStep(step);
}

function checkStep(step: unknown): void {
  const { f, key = null, value, ...others } = Object(step);
  if (typeof f !== 'string') throw new WrongResultError(step, "an operation such as { f: 'read', key }");
  if (key !== null && typeof key !== 'string' && !Number.isFinite(key))
    throw new WrongResultError(step, 'an operation whose key is a text');
  if (describeNonJsonPart(value) !== null) throw new WrongResultError(step, 'an operation whose value is JSON data');
  if (value === undefined && putsValue(f) && Object.keys(others).length > 0)
    throw new WrongResultError(step, 'an operation with its argument in "value"');
}
