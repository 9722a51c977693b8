/** Which of the final reads must succeed. A store may refuse those that can find nothing that it has acknowledged. */

import { keysOf, rangeOf, touchesKey } from '../../history/declarations/keys-and-values.ts';
import { isPoll } from '../../history/declarations/questions.ts';
import type { Invocation } from '../../history/operation.ts';
import type { TrialContext } from './clients.ts';

export function mayHoldChange({ workload, clients: { changedKeys } }: TrialContext, read: Invocation): boolean {
  if (workload.mayRefuse) return false;
  if (rangeOf(read) !== null) return [...changedKeys].some((key) => touchesKey(read, key));
  return keysOf(read).some((key) => key === null || changedKeys.has(key));
}

/** Whether this polls beyond every offset that a client has seen. */
export const isPastEnd = ({ workload }: TrialContext, read: Invocation): boolean =>
  isPoll(read) && workload.traits.pollsPastEnd && workload.readOn(read, []) !== 'behind';
