/**
 * At a weak level, a store that shows no write at all breaks no promise, and proves nothing. The preflight catches that unless the client
 * is trusted. Then the history has to show it.
 */

import { nameOfModel } from '../../checker/models/own-model.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import { stepsOf } from '../../workload/operation-kinds.ts';
import { modelOf, systemOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';

/** The other built-in models demand every write in the final reads. */
const WITH_WEAK_LEVELS = ['register', 'cas-register', 'rw-register', 'multi-register', 'list-append', 'long-fork'];

export function neverReadBack(spec: CompleteSpec, operations: readonly Operation[]): Reason[] {
  const applies = systemOf(spec).hasTrustedClient && WITH_WEAK_LEVELS.includes(nameOfModel(modelOf(spec)));
  return applies && !operations.some(showsWrite) ? [because('never-read-back')] : [];
}

/** Whether it read something that another operation wrote. */
function showsWrite(operation: Operation): boolean {
  const { f, outcome, result } = operation;
  if (outcome !== 'ok') return false;
  if (f !== 'txn') return f === 'read' && result !== null;
  const steps = stepsOf({ ...operation, value: result });
  const isOwn = (key: string, value: Json): boolean =>
    steps.some((step) => step[0] !== 'r' && step[1] === key && step[2] === value);
  return steps.some(
    ([name, key, found]) =>
      name === 'r' && (Array.isArray(found) ? found : [found]).some((one) => one !== null && !isOwn(key, one)),
  );
}
