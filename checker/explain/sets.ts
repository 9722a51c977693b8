/**
 * Sets: a read may list 50,000 elements, so only the suspect elements are compared, which keeps the time linear in the
 * history's size. Permanent losses are reported before stale reads.
 */

import type { Value } from '../porcupine-ts/src/model.ts';
import { type Call, endOf, type Found, found, identity, isBefore, type Part, shown, withPremises } from './part.ts';

const listOf = ({ input, output }: Call): readonly Value[] | null =>
  input.f === 'read' && Array.isArray(output) ? (output as readonly Value[]) : null;

/** Finds elements that were read but never added, and acknowledged elements that are missing from the last read. */
export function* setAnomalies(part: Part): Generator<Found> {
  const adds = new Map<Value, Call>();
  const other = new Set<Value>();
  for (const call of part.calls) {
    const { f, value = null } = call.input;
    if (f === 'add' && !adds.has(identity(value))) adds.set(identity(value), call);
    else if (f !== 'read') other.add(identity(value));
  }
  const failed = new Map<Value, number>();
  for (const { f, outcome, value, index } of part.recorded)
    if (f === 'add' && outcome === 'fail') failed.set(identity(value), index);
  let last: Call | null = null;
  for (const read of part.calls) {
    const list = listOf(read);
    if (list === null) continue;
    if (last === null || endOf(read) > endOf(last)) last = read;
    const foreign = list.filter((element) => !adds.has(identity(element)));
    const [first] = foreign;
    if (first === undefined) continue;
    const proof = [{ ...read, output: [first] }];
    const facts = { element: shown(first), ...(foreign.length > 1 ? { more: foreign.length - 1 } : {}) };
    const write = failed.get(identity(first));
    yield write === undefined
      ? found('never-added', { read: read.id }, facts, proof)
      : found('failed-add-seen', { read: read.id, other: write }, { element: shown(first) }, proof);
  }
  const read = last;
  if (read === null) return;
  const has = new Set(listOf(read)?.map(identity));
  const lost = [...adds].filter(([element, add]) => isBefore(add, read) && !has.has(element) && !other.has(element));
  const [first] = lost;
  if (first === undefined) return;
  const [, add] = first;
  const facts = { element: shown(add.input.value ?? null), ...(lost.length > 1 ? { more: lost.length - 1 } : {}) };
  const proof = [add, { ...read, output: [] }];
  yield read.call >= part.finalFrom
    ? found('lost-element', { read: read.id, other: add.id }, facts, proof)
    : found('stale-read', { read: read.id, overwrittenBy: add.id }, facts, proof);
}

/** Whether the operation found the element present; null if its result does not show that. */
function sight(call: Call, element: Value): boolean | null {
  const { f, value = null } = call.input;
  const list = listOf(call);
  if (list !== null) return list.some((one) => identity(one) === element);
  if (f === 'read' || identity(value) !== element || typeof call.output !== 'boolean') return null;
  return f === 'contains' ? call.output : call.output !== (f === 'add');
}

/** Classifies a confirmed core. */
export function setAnomaly(part: Part, core: readonly Call[]): Found | null {
  const elementOf = ({ input }: Call): Value => identity(input.value ?? null);
  const elements = new Set(core.filter(({ input }) => input.f !== 'read').map(elementOf));
  for (const answer of [...core].reverse())
    for (const element of elements) {
      const isThere = sight(answer, element);
      if (isThere === null) continue;
      const roles = { read: answer.id };
      const facts = { element: shown(element) };
      if (isThere) {
        const adds = part.calls.filter((one) => one.input.f === 'add' && elementOf(one) === element);
        const [first] = adds;
        const failed = part.recorded.find(
          (one) => one.f === 'add' && one.outcome === 'fail' && identity(one.value) === element,
        );
        if (first === undefined)
          return failed === undefined
            ? found('never-added', roles, facts)
            : found('failed-add-seen', { ...roles, other: failed.index }, facts);
        if (adds.every((one) => one.call > endOf(answer)))
          return found('added-later', { ...roles, other: first.id }, facts);
      }
      // Search the whole partition: an operation outside the core may have removed the element.
      const changes = part.calls.filter(
        (one) => one !== answer && elementOf(one) === element && one.output !== false && one.call <= endOf(answer),
      );
      const [against, back] = isThere ? ['remove', 'add'] : ['add', 'remove'];
      const changed = changes.findLast((one) => one.input.f === against && isBefore(one, answer));
      const isBack = changes.some((one) => one.input.f === back && (changed === undefined || !isBefore(one, changed)));
      if (isBack) continue;
      const only = (one: Call): Call => {
        const list = listOf(one);
        return list === null ? one : { ...one, output: list.filter((each) => identity(each) === element) };
      };
      const proof = changed === undefined ? [] : [changed, only(answer)];
      if (changed !== undefined && isThere) return found('still-there', { ...roles, other: changed.id }, facts, proof);
      if (changed !== undefined) {
        const isLate = part.calls.some((one) => endOf(one) > endOf(answer) && sight(one, element) === true);
        const isLookedFor = part.calls.some((one) => one.call >= part.finalFrom && sight(one, element) === false);
        return isLate || !isLookedFor
          ? found('stale-read', { ...roles, overwrittenBy: changed.id }, facts, proof)
          : found('lost-element', { ...roles, other: changed.id }, facts, proof);
      }
      const seen = core.findLast((one) => isBefore(one, answer) && sight(one, element) === true);
      if (seen !== undefined && !isThere) return found('seen-then-gone', { ...roles, other: seen.id }, facts);
    }
  const [a, b] = core.filter((call) => listOf(call) !== null);
  if (a === undefined || b === undefined || !hasMore(a, b) || !hasMore(b, a)) return null;
  const others = core.filter(({ input, output }) => input.f !== 'add' || typeof output === 'boolean');
  return withPremises(found('contradicting-reads', { read: b.id, other: a.id }), others);
}

/** Whether one read lists an element that the other lacks. */
function hasMore(read: Call, other: Call): boolean {
  const listed = new Set(listOf(other)?.map(identity));
  return (listOf(read) ?? []).some((element) => !listed.has(identity(element)));
}
