/** Groups unreturned register operations into classes by effect. Within a class, only their number matters. */

import { IGNORED, type RegisterHistory, WRITE } from './history.ts';

export interface UnreturnedClasses {
  readonly count: number;
  /** The class of each operation, -1 for none; empty if every operation returns. */
  readonly classOf: Int32Array;
  /** Operations of each class, in order of call. */
  readonly members: readonly (readonly number[])[];
  /** Classes of writes. */
  readonly writes: readonly number[];
  /** Linked lists of cas classes, one per expected value. Entries are class ids + 1; 0 ends a list. */
  readonly firstCas: Int32Array;
  readonly nextCas: Int32Array;
}

/** `from` and `to` have the ids of the values that each operation expects and writes. */
export const classifyUnreturned = ({ timeline, kinds, from, to, valueCount }: RegisterHistory): UnreturnedClasses => {
  const { returns, events, completed } = timeline;
  const classOf = new Int32Array(completed < kinds.length ? kinds.length : 0).fill(-1);
  const firstCas = new Int32Array(valueCount);
  const nextCas = new Int32Array(kinds.length - completed);
  const members: number[][] = [];
  const writes: number[] = [];
  const idOfEffect = new Map<number, number>();
  for (let index = 0; index < classOf.length; index++) {
    const hasReturned = returns[index]! < events.length;
    if (kinds[index] === IGNORED || hasReturned) continue;
    const expected = kinds[index] === WRITE ? -1 : from[index]!;
    const effect = expected * valueCount + to[index]!;
    const id = idOfEffect.get(effect) ?? members.length;
    if (id === members.length) {
      idOfEffect.set(effect, id);
      members.push([]);
      if (expected < 0) writes.push(id);
      else {
        nextCas[id] = firstCas[expected]!;
        firstCas[expected] = id + 1;
      }
    }
    members[id]!.push(index);
    classOf[index] = id;
  }
  return { count: members.length, classOf, members, writes, firstCas, nextCas };
};
