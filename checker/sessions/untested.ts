/** A weaker promise is tested only if a client reads after something that limits what it may find. */

import type { Json, Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import type { WeakerPromise } from '../expectations.ts';
import { identity } from '../explain/part.ts';
import type { Findings } from '../models/whole/whole-model.ts';
import { hasFailed, valueRead } from './versions.ts';

const UNTESTED = {
  sequential: 'no client read a key after writing it or finding a written value in it',
  'read-your-writes': 'no client read a key after writing it',
  'monotonic-reads': 'no client read a key again after finding a written value',
};

/** The result for one key's operations, given that they do not break the promise. Written values may repeat. */
export function keptOrUntested(promise: WeakerPromise, operations: readonly Operation[], initial: Json): Findings {
  const bound = new Set<number>();
  const answered = operations.filter((one) => one.outcome === 'ok' && !hasFailed(one));
  for (const operation of answered.sort((a, b) => a.invokedAt - b.invokedAt)) {
    const { f, process, result } = operation;
    const read = f === 'txn' ? result : valueRead(operation);
    if (read !== undefined && bound.has(process)) return [];
    const foundWritten = read !== undefined && identity(read) !== identity(initial);
    if ((promise !== 'monotonic-reads' && !isRead(f)) || (promise !== 'read-your-writes' && foundWritten))
      bound.add(process);
  }
  return { vacuous: UNTESTED[promise] };
}
