/**
 * Expands drains into dequeues. A drain (`:drain` in Jepsen's queue tests) dequeues until the queue is empty, but is
 * recorded as one operation. jepsen.checker/expand-queue-drain-ops inserts a pair of events per element at the drain's
 * completion, which suits a checker that only counts elements, and it rejects drains with unknown outcome. We also
 * check order, so the expansion must not claim more than the drain does:
 *
 * - ok, with a list: one dequeue per element, at some point during the drain. The list implies no order (it may be a
 *   set), so the dequeues are concurrent. Each gets its own client, because a client runs one operation at a time.
 * - An empty list (`[]`), a nil in the list, or `:exhausted` instead of a list shows that the queue was empty at the
 *   end. Each becomes a dequeue that found nothing, at some point during the drain. Any other drain may have stopped
 *   for another reason, and says nothing about the remaining elements.
 * - info: the drain may have taken any elements, then or later. It becomes one dequeue with unknown outcome per element
 *   that may have been enqueued and is not known to have been dequeued. Only the earliest such drain of each queue is
 *   expanded, because its dequeues can take effect whenever those of later drains can.
 * - fail: the drain took nothing.
 */

import { deriveLocations, type ParsedHistory } from '../../formats/file-history.ts';
import { HistoryError, READ_LIMITS, shortJson } from '../../formats/format.ts';
import { groupByKey } from '../../lists.ts';
import type { Json, Operation } from '../../operation.ts';
import { PRIORITY_QUEUE } from '../../operation-names.ts';

const EXHAUSTED: ReadonlySet<Json> = new Set([':exhausted', 'exhausted']);

/**
 * Replaces drains with dequeues. A drain's first dequeue inherits its index and client; the rest get new, higher
 * numbers. Throws HistoryError for an ok drain that does not list the elements it took.
 */
export function expandDrains(parsed: ParsedHistory): ParsedHistory {
  const drains = parsed.operations.filter(({ f }) => f === 'drain');
  if (drains.length === 0) return parsed;
  const operations = parsed.operations.filter(({ f }) => f !== 'drain');
  const maxOf = (field: 'index' | 'process'): number =>
    parsed.operations.reduce((n, operation) => Math.max(n, operation[field]), -1);
  const lastUsed = { index: maxOf('index'), process: maxOf('process') };
  const sourceDrain = new Map<number, number>();
  const clients = { ...parsed.notation?.clients };
  const addDequeue = (drain: Operation, isFirst: boolean, overrides: Partial<Operation>): void => {
    if (operations.length >= READ_LIMITS.operationsMax)
      throw new HistoryError(`more than ${READ_LIMITS.operationsMax} operations, counting each drained element`);
    const numbers = isFirst ? drain : { index: ++lastUsed.index, process: ++lastUsed.process };
    sourceDrain.set(numbers.index, drain.index);
    clients[numbers.process] = clients[drain.process] ?? String(drain.process);
    operations.push({ ...drain, ...numbers, f: 'dequeue', value: null, result: null, ...overrides });
  };
  let taken = 0;
  for (const drain of drains) {
    if (drain.outcome === 'fail') addDequeue(drain, true, {});
    if (drain.outcome !== 'ok') continue;
    const elements = elementsOf(drain);
    taken += elements.length;
    for (const [at, result] of elements.entries()) addDequeue(drain, at === 0, { result });
  }
  const indeterminate = drains.filter(({ outcome }) => outcome === 'info');
  let mayHaveTaken = 0;
  for (const drainsOfKey of groupByKey(indeterminate).values()) {
    const drain = drainsOfKey.reduce((first, operation) => (operation.invokedAt < first.invokedAt ? operation : first));
    const left = countRemaining(operations, drain.key);
    mayHaveTaken += left;
    for (let at = 0; at < left; at++) addDequeue(drain, at === 0, {});
  }
  operations.sort((a, b) => a.index - b.index);
  const notes = [...parsed.notes];
  const okCount = drains.filter(({ outcome }) => outcome === 'ok').length;
  if (okCount > 0)
    notes.push(
      `${okCount} ${okCount === 1 ? 'drain is' : 'drains are'} read as ${taken} ${taken === 1 ? 'dequeue' : 'dequeues'} during the drain, in any order` +
        `; only a drain that took nothing, or has nil in its list, says that the queue was empty`,
    );
  if (indeterminate.length > 0)
    notes.push(
      `${indeterminate.length} ${indeterminate.length === 1 ? 'drain' : 'drains'} of unknown outcome may have taken the remaining elements: ` +
        `read as ${mayHaveTaken} ${mayHaveTaken === 1 ? 'dequeue' : 'dequeues'} of unknown outcome`,
    );
  const locations = deriveLocations(parsed, (index) => sourceDrain.get(index) ?? index);
  const traits = { ...parsed.notation?.traits, drained: okCount > 0 };
  return { ...parsed, operations, notes, ...locations, notation: { ...parsed.notation, clients, traits } };
}

/** The drained elements, with null for each time the queue was found empty. */
function elementsOf({ index, process, value, result }: Operation): readonly Json[] {
  // Preprocessed ("completed") histories also store the result as the argument.
  const returned = result ?? value;
  if (EXHAUSTED.has(returned)) return [null];
  if (!Array.isArray(returned))
    throw new HistoryError(
      `operation ${index} (drain, of process ${process}) is ok and answered ${shortJson(returned)}; expected the list of elements that it took`,
    );
  const elements = (returned as readonly Json[]).map((element) => (EXHAUSTED.has(element) ? null : element));
  return elements.length === 0 ? [null] : elements;
}

/** The number of elements that may have been enqueued and are not known to have been dequeued. */
function countRemaining(operations: readonly Operation[], key: string | null): number {
  let left = 0;
  for (const operation of operations) {
    if (operation.key !== key || operation.outcome === 'fail') continue;
    const role = PRIORITY_QUEUE[operation.f];
    if (role === 'puts') left++;
    else if (role === 'takes' && operation.outcome === 'ok' && (operation.result ?? operation.value) !== null) left--;
  }
  return Math.max(0, left);
}
