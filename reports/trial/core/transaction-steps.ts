/** Trims conflicting transactions to the relevant steps. A whole transaction may have dozens, each with a long list. */

import { stepsOf } from '../../../checker/explain/isolation-words.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';
import { LEFT_OUT } from '../../wording.ts';

/** How many list elements to keep on each side of the relevant one. */
const NEIGHBOURS = 1;

/** Returns the operation unchanged if the anomaly does not name the relevant steps. */
export function withStepsThatMatter(operation: Operation, { facts }: Anomaly): Operation {
  if (!Array.isArray(facts.steps)) return operation;
  const matter = new Map<number, Json>();
  for (const [transaction, step, value] of facts.steps as readonly (readonly [number, number, Json])[])
    if (transaction === operation.index) matter.set(step, value);
  if (matter.size === 0) return operation;
  const steps = stepsOf(operation).flatMap((step, at): Json[] => {
    const value = matter.get(at);
    if (value === undefined) return [];
    const [f = null, key = null, found = null] = step;
    return [[f, key, Array.isArray(found) ? around(found, value) : found]];
  });
  return { ...operation, value: steps, result: operation.result === null ? null : steps };
}

/** The part of a list around `value`, or the end of the list if `value` is missing. */
function around(list: readonly Json[], value: Json): Json {
  const found = list.findIndex((element) => sameJson(element, value));
  const middle = found < 0 ? list.length - 1 : found;
  const from = Math.max(0, middle - NEIGHBOURS);
  const to = Math.min(list.length, middle + NEIGHBOURS + 1);
  return [...(from > 0 ? [LEFT_OUT] : []), ...list.slice(from, to), ...(to < list.length ? [LEFT_OUT] : [])];
}
