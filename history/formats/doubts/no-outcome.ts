/** Tells the detectors what cannot mark a failure: a field of the request, and a word on an answered operation. */

import type { Operation } from '../../operation.ts';
import { hasRole, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { hasContent } from './doubt.ts';
import type { UnreadField } from './unread-fields.ts';

const INSIDE_ARGUMENTS = /(?:^|\.):?(?:input|args|arguments|params)\./i;

/** Whether the field stands among a call's arguments, or is set on invocations and never changed by a completion. */
export function isRequestField({ name, atInvocation, atCompletion }: UnreadField): boolean {
  if (INSIDE_ARGUMENTS.test(name)) return true;
  // A record of a whole operation does not show when a field was set.
  if (atInvocation === atCompletion) return false;
  // A blank on an invocation may be a placeholder for the outcome, such as `"swapped": false`.
  return (
    atInvocation.some(hasContent) &&
    atCompletion.every((value, at) => (value ?? null) === null || value === atInvocation[at])
  );
}

export const hasComputedResult = hasRole('counts', 'issues', 'asks');

/**
 * Whether the operation returned data from the store, such as a value or an id, and so did succeed. A lock or a cas
 * does not count, because its refusal may report the present token or value.
 */
export const hasAnswer = ({ f, value, result }: Operation): boolean =>
  hasContent(result) && (returnsFoundValue(f) || (hasComputedResult(f) && !sameJson(result, value)));
