/** Tells a range that cannot be read from one whose answer is only too large for the store, or for its client. */

import { findKeyOrder, rangeOf, replaceInArgument, touchesKey } from '../../history/declarations/keys-and-values.ts';
import { isWatch } from '../../history/declarations/watches.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import type { Coroutine } from './coroutine.ts';
import type { AnsweredCall } from './probe.ts';

const TRIES_PER_PART = 3;

/** Whether a refused range with long data can be read key by key. These reads are not recorded. */
export function* isReadableInParts(
  { clients }: TrialContext,
  client: TrialClient,
  { invocation, answer }: AnsweredCall,
): Coroutine<boolean> {
  if (clients.shaped === undefined || answer.isTimeout || rangeOf(invocation) === null || isWatch(invocation))
    return false;
  const keys = [...clients.changedKeys]
    .flatMap((key) => (key !== null && touchesKey(invocation, key) ? [key] : []))
    .sort(findKeyOrder([invocation]));
  if (keys.length < 2) return false;
  for (const [position, key] of keys.entries()) {
    const part = {
      ...invocation,
      key,
      value: replaceInArgument(invocation, { key: (end) => keys[position + 1] ?? end }),
    };
    for (let failures = 0; (yield* clients.runAside(client, part, failures)).answer.outcome !== 'ok';)
      if (++failures === TRIES_PER_PART) return false;
  }
  return true;
}
