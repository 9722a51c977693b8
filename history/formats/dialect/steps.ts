/**
 * The steps of a transaction, which Jepsen calls micro-operations: `[[:w 1 2] [:r 3 nil]]` completes with `[[:w 1 2]
 * [:r 3 4]]`.
 */

import type { Json } from '../../operation.ts';
import { sameJson } from '../../same-json.ts';

const MICRO: ReadonlySet<Json> = new Set([':r', ':w', ':append', ':read', ':write', 'r', 'w', 'append']);

/**
 * No register holds such a list, so it marks a transaction, whatever that is called. `[:r key]` is the same as `[:r key
 * nil]`.
 */
export const isSteps = (value: Json | undefined): boolean =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every(
    (step: Json) =>
      Array.isArray(step) &&
      MICRO.has(step[0] as Json) &&
      (step.length === 3 || (step.length === 2 && /^:?r/.test(step[0] as string))),
  );

const SAME = { r: 'read', get: 'read', w: 'write', put: 'write' };
const KINDS: ReadonlyMap<Json, string> = new Map(
  [
    ...Object.entries(SAME),
    ...['read', 'write', 'append', 'delete', 'cas'].map((kind) => [kind, kind] as const),
  ].flatMap(([name, kind]) => [name, `:${name}`].map((spelled) => [spelled, kind] as const)),
);

type Step = readonly [f: string, key: Json, ...rest: Json[]];

const areKnown = (value: Json): value is readonly Step[] =>
  Array.isArray(value) && value.every((step) => Array.isArray(step) && step.length > 1 && KINDS.has(step[0]));

/**
 * Whether an answer that repeats the steps differs in more than the values read. It may also list one result per step.
 */
export function stepsContradict(asked: Json, answered: Json): boolean {
  if (repeatsExactly(asked, answered)) return false;
  if (!areKnown(asked) || !areKnown(answered) || asked.length === 0) return false;
  return asked.length !== answered.length || asked.some((step, at) => contradicts(step, answered[at] as Step));
}

/** The usual answer, which is quick to recognise. */
function repeatsExactly(asked: Json, answered: Json): boolean {
  if (!Array.isArray(asked) || !Array.isArray(answered) || asked.length !== answered.length) return false;
  for (let at = 0; at < asked.length; at++) {
    const one = asked[at];
    const other = answered[at];
    if (!Array.isArray(one) || !Array.isArray(other) || other.length !== 3) return false;
    if (one[0] !== other[0] || one[1] !== other[1]) return false;
    if (one[0] !== ':r' && one[0] !== 'r' && one[2] !== other[2]) return false;
  }
  return true;
}

function contradicts(asked: Step, answered: Step): boolean {
  const kind = KINDS.get(asked[0]);
  if (kind !== KINDS.get(answered[0]) || !sameJson(asked[1], answered[1])) return true;
  if (kind === 'read' || kind === 'delete') return false;
  if (kind === 'cas') return answered.length === 4 && !sameJson(asked.slice(2), answered.slice(2));
  return (answered[2] ?? null) !== null && !sameJson(asked[2] ?? null, answered[2] as Json);
}
