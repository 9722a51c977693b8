/**
 * Moves the fields `existed`, `prev` and `previous` into the results of a key-value store's updates. The results keep a
 * label, as in `{"existed": true}` and `{"previous": "a"}`, so that the model need not guess what they mean.
 */

import { isBlank, parseBoolean, parseOutcome } from '../../formats/dialect/vocabulary.ts';
import type { UnreadData } from '../../formats/doubts/unread-fields.ts';
import { findPositions, splitIntoWords, type UnreadField } from '../../formats/doubts/unread-fields.ts';
import { isRecord, type Json, type MutableOperation, type Operation } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';

const UPDATES = ['put', 'write', 'delete'];
const FIELD_NAME = /^(?:(?:output|response|result|reply|answer) )?(existed|prev(?:ious)?(?: val(?:ue)?)?)$/;

const saysNothing = ({ result }: Operation): boolean => isBlank(result) || parseOutcome(result) === 'ok';

/** Changes the operations in place. Returns the fields of which nothing is left unread, and marks them as adopted. */
export function adoptAnswerFields({ operations: history, fields }: UnreadData): UnreadField[] {
  const findField = (start: string): UnreadField | undefined =>
    fields.find(({ name }) => FIELD_NAME.exec(splitIntoWords(name).join(' '))?.[1]?.startsWith(start));
  const previous = findField('prev');
  const existed = findField('existed');
  if (previous === undefined && existed === undefined) return [];
  const operations = history.objects;
  if (!operations.every(({ f }) => isRead(f) || UPDATES.includes(f) || f === 'cas' || f === 'append')) return [];
  const adopted: UnreadField[] = [];
  // The reader does not keep the lists and objects of unread fields.
  if (previous?.atCompletion.every((value) => value === null || typeof value !== 'object')) {
    const moved = moveAnswers(operations, 'previous', previous.atCompletion);
    const isCovered = ({ outcome }: Operation, at: number): boolean =>
      moved.has(at) || outcome === 'info' || isBlank(previous.atCompletion[at]);
    if (moved.size > 0 && operations.every(isCovered)) adopted.push(previous);
  }
  if (existed?.atCompletion.every((value) => isBlank(value) || parseBoolean(value) !== undefined)) {
    const flags = existed.atCompletion.map((value) => parseBoolean(value));
    const moved = moveAnswers(operations, 'existed', flags);
    const usedBy = new Set(operations.filter((_, at) => flags[at]).map(({ f }) => f));
    // Beside a value, the flag only repeats whether there is one.
    const isCovered = ({ f, outcome, result }: Operation, at: number): boolean => {
      if (moved.has(at) || outcome !== 'ok' || !usedBy.has(f)) return true;
      const found = isRead(f) || result === null ? result : isRecord(result) ? result.previous : undefined;
      return found !== undefined && Boolean(flags[at]) === ((found ?? '') !== '');
    };
    if ((moved.size > 0 || adopted.length > 0) && operations.every(isCovered)) adopted.push(existed);
  }
  for (const field of adopted) field.isAdopted = true;
  return adopted;
}

/** Skips a function that has other answers, or never fills the field. Returns the positions that it changed. */
function moveAnswers(
  operations: readonly Operation[],
  label: string,
  values: readonly (Json | undefined)[],
): Set<number> {
  const moved = UPDATES.flatMap((name) => {
    const positions = findPositions(operations, ({ f, outcome }) => f === name && outcome === 'ok');
    const isFree = positions.every((at) => saysNothing(operations[at] as Operation));
    return isFree && positions.some((at) => values[at]) ? positions : [];
  });
  for (const at of moved) {
    const value = values[at];
    (operations[at] as MutableOperation).result = value === undefined ? null : { [label]: value };
  }
  return new Set(moved);
}
