/** Jepsen's set-full: an element may appear late, but once it was acknowledged or seen, the last read must have it. */

import type { Json, Operation } from '../../../history/operation.ts';
import { identity, shown } from '../../explain/part.ts';
import { wasMalformed } from '../../malformed.ts';
import { addsByElement, elementsOf, expectedElements, lostBy, unexpected } from './elements.ts';
import { eachKey, type Findings, type FindOptions, type WholeModel } from './whole-model.ts';

export const setFullModel: WholeModel = {
  name: 'set-full',
  summary: 'a set whose reads may be stale, but which loses no element that was acknowledged or seen',
  conventions: 'add v, read → list',
  traits: {
    holds: 'set',
    readBack: 'list',
    finalReads: 'repeated',
    isJudgedEarly: false,
    needsOverlap: true,
    needsLeader: true,
  },
  expectedForm: expectedElements,
  judge: eachKey(['add', 'read'], findInSet),
};

function findInSet(operations: readonly Operation[], { checkTime }: FindOptions): Findings {
  const adds = addsByElement(operations.filter(({ f }) => f === 'add'));
  const reads = operations
    .filter(({ f, outcome }) => f === 'read' && outcome === 'ok')
    .sort((a, b) => a.invokedAt - b.invokedAt);
  const last = reads.at(-1);
  if (last === undefined) return 'a set was never read';
  const isEarlier = ({ outcome, completedAt }: Operation): boolean =>
    outcome === 'ok' && Number(completedAt) < last.invokedAt;
  const seenEarlier = new Set<Json>();
  for (const read of reads) {
    checkTime();
    const strange = unexpected(read, elementsOf(read), adds);
    if (strange.length > 0) return strange;
    const listed = new Set<Json>();
    for (const element of elementsOf(read)) {
      if (listed.has(identity(element))) return [{ text: `${shown(element)} is in the set twice`, operations: [read] }];
      listed.add(identity(element));
    }
    if (isEarlier(read)) for (const element of listed) seenEarlier.add(element);
  }
  if (operations.some((one) => wasMalformed(one) && one.invokedAt >= last.invokedAt))
    return 'the last read of a set was malformed';
  const has = new Set(elementsOf(last).map(identity));
  const lost = [...adds].flatMap(([element, add]) =>
    !has.has(element) && (isEarlier(add) || seenEarlier.has(element)) ? add : [],
  );
  return lost.length === 0 && has.size === 0
    ? { vacuous: 'no element was added before the last read' }
    : lostBy(last, lost);
}
