/**
 * Trims an anomaly's transactions to the relevant steps (micro-operations) for display. A whole transaction may have
 * dozens, each with a long list.
 */

import { stepsOf } from '../../../checker/explain/describe-isolation.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { findRelevantSteps } from '../../../diagnosis/record.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';
import { ELLIPSIS } from '../../wording.ts';

/** How many list elements to keep on each side of the relevant one. */
const NEIGHBOURS = 1;

/** Returns the operation unchanged if the anomaly does not name the relevant steps. */
export function trimToRelevantSteps(operation: Operation, anomaly: Anomaly): Operation {
  const relevantValues = findRelevantSteps(operation, anomaly);
  if (relevantValues.size === 0) return operation;
  const steps = stepsOf(operation).flatMap((step, position): Json[] => {
    const value = relevantValues.get(position);
    if (value === undefined) return [];
    const [f = null, key = null, stepValue = null] = step;
    return [[f, key, Array.isArray(stepValue) ? excerptList(stepValue, value) : stepValue]];
  });
  return { ...operation, value: steps, result: operation.result === null ? null : steps };
}

/** The part of a list around `value`, or the end of the list if `value` is missing. */
function excerptList(list: readonly Json[], value: Json): Json {
  const position = list.findIndex((element) => sameJson(element, value));
  const middle = position < 0 ? list.length - 1 : position;
  const from = Math.max(0, middle - NEIGHBOURS);
  const to = Math.min(list.length, middle + NEIGHBOURS + 1);
  return [...(from > 0 ? [ELLIPSIS] : []), ...list.slice(from, to), ...(to < list.length ? [ELLIPSIS] : [])];
}
