/**
 * Classifies violations of linearizability in sets, for explain.ts. A read may list 50,000 elements, so a proof keeps
 * only the suspect element, and the time stays linear in the history's size. Permanent losses are reported before stale
 * reads.
 */

import type { Value } from '../porcupine-ts/src/model.ts';
import { Interner } from '../porcupine-ts/src/value.ts';
import {
  type CheckedCall,
  type ClassifiedAnomaly,
  classifyAs,
  endOf,
  formatBriefly,
  isBefore,
  type RejectedPartition,
  startOf,
  toMapKey,
  withPremises,
} from './detection.ts';

/** The elements that a read returned; null for any other operation. */
const listOf = ({ input, output }: CheckedCall): readonly Value[] | null =>
  input.f === 'read' && Array.isArray(output) ? (output as readonly Value[]) : null;

/** Finds elements that were read but never added, and acknowledged elements that are missing from the last read. */
export function* findSetAnomalies(part: RejectedPartition): Generator<ClassifiedAnomaly> {
  const ids = new Interner();
  /** By the number of the element. */
  const adds: (CheckedCall | undefined)[] = [];
  // Elements that were also removed, looked up or added again. Their absence is left to `classifySetCore`.
  const otherwiseUsed = new Set<number>();
  for (const call of part.calls) {
    const { f, value = null } = call.input;
    if (f === 'read') continue;
    const id = ids.idOf(value);
    if (f === 'add' && adds[id] === undefined) adds[id] = call;
    else otherwiseUsed.add(id);
  }
  const failed = new Map<Value, number>();
  for (const { f, outcome, value, index } of part.recorded)
    if (f === 'add' && outcome === 'fail') failed.set(toMapKey(value), index);
  let last: CheckedCall | null = null;
  for (const read of part.calls) {
    const list = listOf(read);
    if (list === null) continue;
    if (last === null || endOf(read) > endOf(last)) last = read;
    const neverAdded = list.filter((element) => adds[ids.idOf(element)] === undefined);
    const [first] = neverAdded;
    if (first === undefined) continue;
    const proof = [{ ...read, output: [first] }];
    const facts = { element: formatBriefly(first), ...(neverAdded.length > 1 ? { more: neverAdded.length - 1 } : {}) };
    const write = failed.get(toMapKey(first));
    yield write === undefined
      ? classifyAs('never-added', { read: read.id }, facts, proof)
      : classifyAs('failed-add-seen', { read: read.id, other: write }, { element: formatBriefly(first) }, proof);
  }
  const read = last;
  if (read === null) return;
  for (const element of listOf(read) ?? []) adds[ids.idOf(element)] = undefined;
  const lost = adds.filter((add, id) => add !== undefined && isBefore(add, read) && !otherwiseUsed.has(id));
  const [add] = lost;
  if (add === undefined) return;
  const facts = {
    element: formatBriefly(add.input.value ?? null),
    ...(lost.length > 1 ? { more: lost.length - 1 } : {}),
  };
  const proof = [add, { ...read, output: [] }];
  // Only a final read, invoked after the last change, shows a loss. An earlier one may just be stale.
  yield startOf(read) >= part.finalFrom
    ? classifyAs('lost-element', { read: read.id, other: add.id }, facts, proof)
    : classifyAs('stale-read', { read: read.id, overwrittenBy: add.id }, facts, proof);
}

/** Whether the operation found the element present; null if its result does not show that. */
function observedPresenceOf(call: CheckedCall, element: Value): boolean | null {
  const { f, value = null } = call.input;
  const list = listOf(call);
  if (list !== null) return list.some((item) => toMapKey(item) === element);
  if (f === 'read' || toMapKey(value) !== element || typeof call.output !== 'boolean') return null;
  // An add or a remove returns whether it changed the set: false from an add, or true from a remove, means present.
  return f === 'contains' ? call.output : call.output !== (f === 'add');
}

/**
 * Classifies a core, a small subhistory that is known not to be linearizable. For each answer, latest first, and each
 * element, the first rule that applies decides:
 * 1. The element is present, but was never added, or its add failed or began later.
 * 2. If an add or remove may have produced what the answer saw, the element is skipped.
 * 3. It is present after a completed remove.
 * 4. It is absent after a completed add: lost if a final read lacks it and nobody saw it later, otherwise a stale read.
 * 5. It is absent, although an earlier operation saw it.
 *
 * Failing that, two reads may each have an element that the other lacks.
 */
export function classifySetCore(part: RejectedPartition, core: readonly CheckedCall[]): ClassifiedAnomaly | null {
  const elementOf = ({ input }: CheckedCall): Value => toMapKey(input.value ?? null);
  const elements = new Set(core.filter(({ input }) => input.f !== 'read').map(elementOf));
  for (const answer of [...core].reverse())
    for (const element of elements) {
      const isPresent = observedPresenceOf(answer, element);
      if (isPresent === null) continue;
      const roles = { read: answer.id };
      const facts = { element: formatBriefly(element) };
      if (isPresent) {
        const adds = part.calls.filter((operation) => operation.input.f === 'add' && elementOf(operation) === element);
        const [first] = adds;
        const failed = part.recorded.find(
          (operation) => operation.f === 'add' && operation.outcome === 'fail' && toMapKey(operation.value) === element,
        );
        if (first === undefined)
          return failed === undefined
            ? classifyAs('never-added', roles, facts)
            : classifyAs('failed-add-seen', { ...roles, other: failed.index }, facts);
        if (adds.every((operation) => startOf(operation) > endOf(answer)))
          return classifyAs('added-later', { ...roles, other: first.id }, facts);
      }
      // Search the whole partition: an operation outside the core may have removed the element.
      const possibleChanges = part.calls.filter(
        (operation) =>
          operation !== answer &&
          elementOf(operation) === element &&
          operation.output !== false &&
          startOf(operation) <= endOf(answer),
      );
      const contradictingName = isPresent ? 'remove' : 'add';
      const restoringName = isPresent ? 'add' : 'remove';
      const contradictedChange = possibleChanges.findLast(
        (operation) => operation.input.f === contradictingName && isBefore(operation, answer),
      );
      const mayBeRestored = possibleChanges.some(
        (operation) =>
          operation.input.f === restoringName &&
          (contradictedChange === undefined || !isBefore(operation, contradictedChange)),
      );
      if (mayBeRestored) continue;
      const projectOntoElement = (operation: CheckedCall): CheckedCall => {
        const list = listOf(operation);
        return list === null ? operation : { ...operation, output: list.filter((item) => toMapKey(item) === element) };
      };
      const proof = contradictedChange === undefined ? [] : [contradictedChange, projectOntoElement(answer)];
      if (contradictedChange !== undefined && isPresent)
        return classifyAs('still-there', { ...roles, other: contradictedChange.id }, facts, proof);
      if (contradictedChange !== undefined) {
        const isSeenLater = part.calls.some(
          (operation) => endOf(operation) > endOf(answer) && observedPresenceOf(operation, element) === true,
        );
        const isAbsentFromFinalRead = part.calls.some(
          (operation) => startOf(operation) >= part.finalFrom && observedPresenceOf(operation, element) === false,
        );
        return isSeenLater || !isAbsentFromFinalRead
          ? classifyAs('stale-read', { ...roles, overwrittenBy: contradictedChange.id }, facts, proof)
          : classifyAs('lost-element', { ...roles, other: contradictedChange.id }, facts, proof);
      }
      const seen = core.findLast(
        (operation) => isBefore(operation, answer) && observedPresenceOf(operation, element) === true,
      );
      if (seen !== undefined && !isPresent) return classifyAs('seen-then-gone', { ...roles, other: seen.id }, facts);
    }
  const [a, b] = core.filter((call) => listOf(call) !== null);
  if (a === undefined || b === undefined) return null;
  const onlyInRead = findExtraElement(b, a);
  const onlyInOther = findExtraElement(a, b);
  if (onlyInRead === undefined || onlyInOther === undefined) return null;
  // The report also names the core's other operations, except adds that report nothing about the set.
  const others = core.filter(({ input, output }) => input.f !== 'add' || typeof output === 'boolean');
  return withPremises(
    classifyAs('contradicting-reads', { read: b.id, other: a.id }, { onlyInRead, onlyInOther }),
    others,
  );
}

/** An element that one read lists and the other lacks, as a sentence shows it. */
function findExtraElement(read: CheckedCall, other: CheckedCall): string | undefined {
  const listed = new Set(listOf(other)?.map(toMapKey));
  const element = listOf(read)?.find((candidate) => !listed.has(toMapKey(candidate)));
  return element === undefined ? undefined : formatBriefly(element);
}
