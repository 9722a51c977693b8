/**
 * The steps of a transaction, which Jepsen calls micro-operations: `[[:w 1 2] [:r 3 nil]]` completes with `[[:w 1 2]
 * [:r 3 4]]`.
 */

import type { Json } from '../../operation.ts';
import { sameJson } from '../../same-json.ts';

const MICRO_OPERATIONS: ReadonlySet<Json> = new Set([':r', ':w', ':append', ':read', ':write', 'r', 'w', 'append']);

/**
 * Whether a value is a list of micro-operations. Its operation is then a transaction, whatever its `f`. `[:r key]` is
 * short for `[:r key nil]`.
 */
export const isStepList = (value: Json | undefined): boolean =>
  Array.isArray(value) &&
  Array.isArray(value[0]) &&
  value.every(
    (step: Json) =>
      Array.isArray(step) &&
      MICRO_OPERATIONS.has(step[0] as Json) &&
      (step.length === 3 || (step.length === 2 && /^:?r/.test(step[0] as string))),
  );

const SYNONYMS = { r: 'read', get: 'read', w: 'write', put: 'write' };
const KINDS: ReadonlyMap<Json, string> = new Map(
  [
    ...Object.entries(SYNONYMS),
    ...['read', 'write', 'append', 'delete', 'cas'].map((kind) => [kind, kind] as const),
  ].flatMap(([name, kind]) => [name, `:${name}`].map((spelled) => [spelled, kind] as const)),
);

type Step = readonly [f: string, key: Json, ...rest: Json[]];

const areKnownSteps = (value: Json): value is readonly Step[] =>
  Array.isArray(value) && value.every((step) => Array.isArray(step) && step.length > 1 && KINDS.has(step[0]));

/**
 * Whether a completion's steps differ from the invocation's in more than the values read. False if it lists only
 * results.
 */
export function stepsContradict(invoked: Json, completed: Json): boolean {
  if (repeatsExactly(invoked, completed)) return false;
  if (!areKnownSteps(invoked) || !areKnownSteps(completed) || invoked.length === 0) return false;
  return invoked.length !== completed.length || invoked.some((step, at) => contradicts(step, completed[at] as Step));
}

/** A fast path for the usual completion: the same steps, with the reads filled in. */
function repeatsExactly(invoked: Json, completed: Json): boolean {
  if (!Array.isArray(invoked) || !Array.isArray(completed) || invoked.length !== completed.length) return false;
  for (let at = 0; at < invoked.length; at++) {
    const invokedStep = invoked[at];
    const completedStep = completed[at];
    if (!Array.isArray(invokedStep) || !Array.isArray(completedStep) || completedStep.length !== 3) return false;
    if (invokedStep[0] !== completedStep[0] || invokedStep[1] !== completedStep[1]) return false;
    if (invokedStep[0] !== ':r' && invokedStep[0] !== 'r' && invokedStep[2] !== completedStep[2]) return false;
  }
  return true;
}

function contradicts(invoked: Step, completed: Step): boolean {
  const kind = KINDS.get(invoked[0]);
  if (kind !== KINDS.get(completed[0]) || !sameJson(invoked[1], completed[1])) return true;
  if (kind === 'read' || kind === 'delete') return false;
  if (kind === 'cas') return completed.length === 4 && !sameJson(invoked.slice(2), completed.slice(2));
  return (completed[2] ?? null) !== null && !sameJson(invoked[2] ?? null, completed[2] as Json);
}
