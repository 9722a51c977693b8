/** Tells an element that did not reach every node from one that a set or a log has lost. */

import { isPlainRead, isSetWrite, storesValue } from '../../history/declarations/questions.ts';
import { isFinalRead, type Operation } from '../../history/operation.ts';
import { toMapKey } from '../explain/detection.ts';

const listElements = ({ result }: Operation) => (Array.isArray(result) ? result.map(toMapKey) : []);

/**
 * The acknowledged adds of one set whose elements still exist, as far as the history shows: a node's final read has the
 * element, and no node dropped it after returning it. Each maps to that read.
 *
 * In a converging set, a node may keep an element to itself. So an add also counts, with null, if its own node gave no
 * final read. Clients stand for nodes there, if the history names none.
 */
export function findSurvivingAdds(
  operations: readonly Operation[],
  isConverging: boolean,
): [Operation, Operation | null][] {
  const adds = operations.filter((operation) => isSetWrite(operation) && operation.outcome === 'ok');
  const lastAdd = adds.at(-1);
  if (lastAdd === undefined) return [];
  const readsByReader = Map.groupBy(
    operations.filter((read) => isPlainRead(read) && read.outcome === 'ok'),
    ({ node, process }) => node ?? (isConverging ? process : null),
  );
  if (readsByReader.size < 2 && !isConverging) return [];
  const isMarked = operations.some(isFinalRead);
  const holders = new Map<unknown, Operation>();
  const dropped = new Set<unknown>();
  const finalNodes = new Set<string | null>();
  for (const reads of readsByReader.values()) {
    const last = reads.at(-1) as Operation;
    const kept = new Set(listElements(last));
    for (const read of reads) for (const element of listElements(read)) if (!kept.has(element)) dropped.add(element);
    if (isMarked ? !isFinalRead(last) : last.invokedAt < lastAdd.invokedAt) continue;
    finalNodes.add(last.node);
    for (const element of kept) holders.set(element, last);
  }
  return adds.flatMap((add) => {
    const element = toMapKey(add.value);
    const mayExist = holders.has(element) || (isConverging && add.node !== null && !finalNodes.has(add.node));
    return mayExist && !dropped.has(element) ? [[add, holders.get(element) ?? null]] : [];
  });
}

/**
 * For a log's message that `miss` lacks: a poll through another node that returned it after the last append. Undefined
 * if there is none, or if the node of `miss` once had the message.
 */
export function findMessageElsewhere(
  operations: readonly Operation[],
  miss: Operation,
  offset: number,
): Operation | undefined {
  const hasMessage = ({ f, result }: Operation): boolean =>
    f === miss.f && Array.isArray(result) && result.some((pair) => Array.isArray(pair) && pair[0] === offset);
  const polls = operations.filter(hasMessage);
  if (polls.some(({ node }) => node === miss.node)) return undefined;
  const lastAppendAt = operations.findLast(storesValue)?.invokedAt ?? 0;
  const isDropped = (holder: Operation): boolean =>
    operations.some(
      (later) =>
        later.f === miss.f &&
        later.outcome === 'ok' &&
        later.node === holder.node &&
        later.invokedAt > holder.invokedAt &&
        Number(later.value ?? Infinity) <= offset &&
        !hasMessage(later),
    );
  const last = polls.at(-1);
  return last !== undefined && last.invokedAt > lastAppendAt && !isDropped(last) ? last : undefined;
}
