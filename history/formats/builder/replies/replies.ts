/**
 * What the records say about their operations' answers, where one record cannot show what that means: `"ok": false` may
 * be a failure, a refused swap or an unused field. It is kept until the whole file is read, and then decided once.
 */

import type { Json, MutableOperation } from '../../../operation.ts';
import { hasRole, returnsFoundValue } from '../../../operation-names.ts';
import { advisingColumns } from '../../dialect/columns.ts';
import { F } from '../../dialect/field-names.ts';
import type { Fields } from '../../dialect/fields.ts';
import { isBlank, truthOf } from '../../dialect/words.ts';
import { Integers } from '../integers.ts';
import { successIn } from '../outcomes.ts';

/** One bit for each thing that a record may say. */
export const SAYS = {
  succeeded: 1,
  notSucceeded: 2,
  found: 4,
  notFound: 8,
  swapped: 16,
  notSwapped: 32,
  /** A status word or an event's type gave the outcome. */
  status: 64,
  /** The user's flag gave the outcome. */
  marked: 128,
  /** The record has a field for the result. */
  result: 256,
} as const;

export const tries = hasRole('tries');
const updates = hasRole('puts', 'counts');
/** Whether the operation changes the state, and cannot be refused. */
export const isUpdate = (f: string): boolean => updates(f) || f === 'delete';
/** Whether we know enough about the function to tell which fields it uses. */
export const isFamiliar = (f: string): boolean => returnsFoundValue(f) || isUpdate(f) || tries(f);

const bitFor = (truth: boolean | undefined, yes: number, no: number): number =>
  truth === undefined ? 0 : truth ? yes : no;

export class Replies {
  readonly #says = new Integers();
  /** What a read has in its value field, if it has a result too. */
  readonly beside: (Json | undefined)[] = [];
  /** All that some record says. */
  said = 0;
  /** Whether some answer has a "" or a 0. */
  hasBlanks = false;

  /** Takes note of the record that completes an operation, and returns what it says. */
  see(fields: Fields, position: number, f: string, hasStatus: boolean): number {
    const { record } = fields;
    let says = (record[F.result] === undefined ? 0 : SAYS.result) | (fields.marked === undefined ? 0 : SAYS.marked);
    this.hasBlanks ||= isBlank(record[F.result] ?? true) || isBlank(record[F.value] ?? true);
    if (fields.plan.hasFlags) {
      says |= bitFor(successIn(fields), SAYS.succeeded, SAYS.notSucceeded);
      if ((record[F.found] ?? record[F.absent]) !== undefined && returnsFoundValue(f))
        says |= bitFor(foundIn(fields), SAYS.found, SAYS.notFound);
    }
    const answer = (fields.plan.hasFlags ? truthOf(swappedIn(fields, f)) : undefined) ?? record[F.result];
    if (typeof answer === 'boolean' && tries(f)) says |= answer ? SAYS.swapped : SAYS.notSwapped;
    // Jepsen's events say nothing more, and need no memory here.
    if (says === 0 && record[F.outcome] === undefined) return 0;
    if (hasStatus) says |= SAYS.status;
    this.add(position, says);
    return says;
  }

  add(position: number, bits: number): void {
    const all = this.#says;
    while (all.length < position) all.push(0);
    if (position === all.length) all.push(bits);
    else all.set(position, (all.at(position) as number) | bits);
    this.said |= bits;
  }

  says(position: number, bits: number): boolean {
    return ((this.#says.at(position) ?? 0) & bits) !== 0;
  }
}

/** A release has no use for `acquired`. */
const swappedIn = (fields: Fields, f: string): Json | undefined =>
  f === 'release' && /acquired$/i.test(fields.nameOf(F.swapped)) ? undefined : fields.record[F.swapped];

function foundIn(fields: Fields): boolean | undefined {
  const { [F.found]: found = null, [F.absent]: absent, [F.result]: result, [F.value]: value } = fields.record;
  if (truthOf(absent) === true) return false;
  if (isBlank(found) || (found !== 1 && truthOf(found) !== undefined) || (result ?? value ?? null) !== null)
    return truthOf(found);
  const name = fields.nameOf(F.found);
  throw advisingColumns(fields.wrong(F.found, 'true or false'), '; if it holds what was read, pass', [
    ['result', name],
  ]);
}

/**
 * The record's result. A field such as `granted` or `found` stands in for it, unless the function has no use for one.
 */
export function resultOf(fields: Fields, f: string): Json | undefined {
  const { record, plan } = fields;
  const result = record[F.result];
  if (!plan.hasFlags || !isBlank(result) || returnsFoundValue(f) || isUpdate(f)) return result;
  const other = tries(f) ? swappedIn(fields, f) : (record[F.swapped] ?? record[F.found]);
  return other === undefined || (result === 0 && !tries(f)) ? result : other;
}

/** The positions of the successful operations of some functions. */
export function successful(
  { operations }: { readonly operations: readonly MutableOperation[] },
  isSuch: (f: string) => boolean,
): number[] {
  const positions: number[] = [];
  for (let at = 0; at < operations.length; at++) {
    const { f, outcome } = operations[at] as MutableOperation;
    if (outcome === 'ok' && isSuch(f)) positions.push(at);
  }
  return positions;
}
