/**
 * What the models of sets and queues without an order have in common: elements that were lost, and elements that nobody
 * added.
 */

import { isAfter, type Json, type Operation } from '../../../history/operation.ts';
import { classifyAs, formatBriefly, toMapKey } from '../../explain/detection.ts';
import { createOperationError } from '../history-model.ts';
import type { Finding } from '../user/user-model.ts';

/** A set may not exist before its first add, so null is empty. */
export const elementsOf = ({ result }: Operation): readonly Json[] => (result ?? []) as readonly Json[];

/** A model's `expectedForm`: null if the answer is well-formed, or else what was expected. */
export const checkListReadForm = ({ f, result }: Operation): string | null =>
  f !== 'read' || result === null || Array.isArray(result) ? null : 'a list of all elements';

const hasFailed = ({ outcome }: Operation): boolean => outcome === 'fail';

/** For each element's identity, the first add that may have taken effect, or else one that failed. */
export function indexAddsByElement(adds: readonly Operation[]): ReadonlyMap<Json, Operation> {
  const byElement = new Map<Json, Operation>();
  for (const add of adds) {
    if (add.value === null) throw createOperationError(add, 'has no value', 'the element to add');
    const other = byElement.get(toMapKey(add.value));
    if (other === undefined || (!hasFailed(add) && (hasFailed(other) || add.invokedAt < other.invokedAt)))
      byElement.set(toMapKey(add.value), add);
  }
  return byElement;
}

/**
 * Reports the first of these elements that was never added, or whose add failed or began after the read; with
 * `ofEachKind`, one of each.
 */
export function findUnexpectedElement(
  read: Operation,
  elements: readonly Json[],
  adds: ReadonlyMap<Json, Operation>,
  ofEachKind = false,
): Finding[] {
  const kindOf = (item: Json) => {
    const add = adds.get(toMapKey(item));
    return add === undefined
      ? 'never-added'
      : hasFailed(add)
        ? 'failed-add-seen'
        : isAfter(add, read)
          ? 'added-later'
          : null;
  };
  const kinds = Map.groupBy(elements.filter(kindOf), (item) => ofEachKind && kindOf(item));
  return [...kinds.values()].flatMap(([first = null]) => reportUnexpectedElement(read, first, adds));
}

function reportUnexpectedElement(read: Operation, unexpected: Json, adds: ReadonlyMap<Json, Operation>): Finding[] {
  const element = formatBriefly(unexpected);
  // Name the element only if it is part of a longer result.
  const facts = Array.isArray(read.result) ? { element } : undefined;
  const add = adds.get(toMapKey(unexpected));
  const text = `${element} was returned, but ${add === undefined || hasFailed(add) ? 'never added' : 'added only later'}.`;
  return add === undefined
    ? [{ text, operations: [read], found: classifyAs('never-added', { read: read.index }, facts) }]
    : [
        {
          text,
          operations: [add, read],
          found: classifyAs(
            hasFailed(add) ? 'failed-add-seen' : 'added-later',
            { read: read.index, other: add.index },
            facts,
          ),
        },
      ];
}

/** Reports the adds whose elements a last read lacks. */
export function reportLostElements(read: Operation, lost: readonly Operation[]): Finding[] {
  const [add] = lost;
  if (add === undefined) return [];
  const facts = { element: formatBriefly(add.value), ...(lost.length > 1 ? { more: lost.length - 1 } : {}) };
  return [
    {
      text: `${facts.element} was added, but the final read${read.node === null ? '' : ` of ${read.node}`} lacks it.`,
      operations: [add, read],
      found: classifyAs('lost-element', { read: read.index, other: add.index }, facts),
      isAbsence: true,
    },
  ];
}
