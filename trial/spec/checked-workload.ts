/**
 * Wraps the functions of a user's workload, so that their results are validated. An exception, or an operation that
 * could not be recorded faithfully, ends the trial.
 */

import { storesValue } from '../../history/declarations/questions.ts';
import { because, ReasonError } from '../../history/reasons/reason.ts';
import { describeNonJsonPart } from '../../runtime/plain-data.ts';
import { messageOf, WrongResultError } from '../../runtime/user-code/user-results.ts';
import type { Workload } from '../../workload/workload.ts';
import { pickKnownFields } from './file-checks.ts';

const BIGINT_ADVICE =
  ': use a number, or from 2^53 on a text such as "9007199254740993N", which your model gets as a BigInt';

export function wrapWorkload(userWorkload: Workload): Workload {
  const wrap =
    <Args extends unknown[], Result>(
      name: string,
      original: (...args: Args) => Result,
      check: (result: unknown) => void,
    ) =>
    (...args: Args): Result => {
      try {
        const result = original.apply(userWorkload, args);
        if (result instanceof Promise) throw new WrongResultError(result, 'a result at once: it must not be async');
        check(result);
        return result;
      } catch (error) {
        const reason = because('workload-mistaken', { name, workload: userWorkload.name, cause: messageOf(error) });
        throw new ReasonError(reason);
      }
    };
  // `next` draws an operation, `last` lists the final reads, and `sees` observes results. `readOn` continues a final
  // read that takes several operations: it returns the next one, null at the end, or 'behind' if the node lags.
  const { next, last, sees, readOn } = userWorkload;
  return {
    ...pickKnownFields('workload', userWorkload),
    next: wrap('next', next, requireValidOperation),
    ...(last && { last: wrap('last', last, requireValidOperations) }),
    // Its result only goes back to the workload.
    ...(sees && { sees: wrap('sees', sees, () => {}) }),
    ...(readOn && {
      readOn: wrap(
        'readOn',
        readOn,
        (operation) => operation === null || operation === 'behind' || requireValidOperation(operation),
      ),
    }),
  };
}

function requireValidOperations(operations: unknown): void {
  if (!Array.isArray(operations)) throw new WrongResultError(operations, 'a list of operations');
  for (const operation of operations) requireValidOperation(operation);
}

function requireValidOperation(operation: unknown): void {
  const { f, key = null, value, ...others } = Object(operation);
  if (typeof f !== 'string') throw new WrongResultError(operation, "an operation such as { f: 'read', key }");
  if (key !== null && typeof key !== 'string' && !Number.isFinite(key))
    throw new WrongResultError(operation, 'an operation whose key is a text');
  if (describeNonJsonPart(value) !== null) {
    const isOnlyBigInt = describeNonJsonPart(value, (part) => typeof part === 'bigint') === null;
    throw new WrongResultError(operation, `an operation whose value is JSON data${isOnlyBigInt ? BIGINT_ADVICE : ''}`);
  }
  if (value === undefined && storesValue({ f }) && Object.keys(others).length > 0)
    throw new WrongResultError(operation, 'an operation with its argument in "value"');
}
