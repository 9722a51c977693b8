/**
 * Collects the ambiguous signals in the completions of an imported history. One record cannot show whether `"ok":
 * false` is a failure, a refused cas or an unused field. So each operation's signals are kept as a bit set, by its
 * position in the file, and resolve.ts interprets them once the whole file is read.
 */

import { NumberList } from '../../formats/builder/number-list.ts';
import { readSuccessFlag } from '../../formats/builder/outcomes.ts';
import { addColumnsAdvice } from '../../formats/dialect/columns.ts';
import type { RecordFields } from '../../formats/dialect/fields.ts';
import * as FIELD from '../../formats/dialect/slots.ts';
import { isBlank, parseBoolean } from '../../formats/dialect/vocabulary.ts';
import { findPositions } from '../../formats/doubts/unread-fields.ts';
import type { Json, MutableOperation } from '../../operation.ts';
import { hasRole, returnsFoundValue } from '../../operation-names.ts';

/** One bit for each signal. The first six are the fields `ok`, `found` and `swapped` being true or false. */
export const SIGNAL = {
  succeeded: 1,
  notSucceeded: 2,
  found: 4,
  notFound: 8,
  swapped: 16,
  notSwapped: 32,
  /** A status word or an event's type gave the outcome. */
  hasStatus: 64,
  /** The user declared the outcome with `--columns`. */
  outcomeSetByUser: 128,
  /** The record has a field for the result. */
  hasResultField: 256,
} as const;

/** Whether the store may answer "no", as to a cas or a lock request. */
export const isConditional = hasRole('tries');
const putsOrCounts = hasRole('puts', 'counts');
/** Whether the operation changes the state, and cannot be refused. */
export const isUpdate = (f: string): boolean => putsOrCounts(f) || f === 'delete';
/** Whether we know enough about the function to tell which fields it uses. */
export const isKnownFunction = (f: string): boolean => returnsFoundValue(f) || isUpdate(f) || isConditional(f);

const bitFor = (truth: boolean | undefined, yes: number, no: number): number =>
  truth === undefined ? 0 : truth ? yes : no;

export class ReplySignals {
  readonly #signals = new NumberList();
  /** By position, the value field of each read whose record also has a result field. */
  readonly valueFields: (Json | undefined)[] = [];
  /** By position, the `found` flag of each update that has one. */
  readonly foundOnUpdates: (boolean | undefined)[] = [];
  /** The union of all operations' signals. */
  signalsInFile = 0;

  /** Stores and returns the signals of the record that completes an operation. */
  observe(fields: RecordFields, position: number, f: string, hasStatus: boolean): number {
    const { record } = fields;
    let signals =
      (record[FIELD.result] === undefined ? 0 : SIGNAL.hasResultField) |
      (fields.declaredOutcome === undefined ? 0 : SIGNAL.outcomeSetByUser);
    if (fields.plan.hasFlags) {
      signals |= bitFor(readSuccessFlag(fields), SIGNAL.succeeded, SIGNAL.notSucceeded);
      if ((record[FIELD.found] ?? record[FIELD.absent]) !== undefined && returnsFoundValue(f))
        signals |= bitFor(readFoundFlag(fields), SIGNAL.found, SIGNAL.notFound);
      else if (record[FIELD.found] !== undefined && isUpdate(f))
        this.foundOnUpdates[position] = parseBoolean(record[FIELD.found]);
    }
    const answer =
      (fields.plan.hasFlags ? parseBoolean(readSwappedField(fields, f)) : undefined) ?? record[FIELD.result];
    if (typeof answer === 'boolean' && isConditional(f)) signals |= answer ? SIGNAL.swapped : SIGNAL.notSwapped;
    // Plain Jepsen events have no signals, so nothing is stored for them.
    if (signals === 0 && record[FIELD.outcome] === undefined) return 0;
    if (hasStatus) signals |= SIGNAL.hasStatus;
    this.add(position, signals);
    return signals;
  }

  add(position: number, bits: number): void {
    const all = this.#signals;
    while (all.length < position) all.push(0);
    if (position === all.length) all.push(bits);
    else all.set(position, (all.at(position) as number) | bits);
    this.signalsInFile |= bits;
  }

  /** Whether the operation has any of these signals. */
  has(position: number, bits: number): boolean {
    return ((this.#signals.at(position) ?? 0) & bits) !== 0;
  }
}

/**
 * The flag that says whether a cas or lock request succeeded. If the file calls it `acquired`, it does not apply to a
 * release.
 */
const readSwappedField = (fields: RecordFields, f: string): Json | undefined =>
  f === 'release' && /acquired$/i.test(fields.nameOf(FIELD.swapped)) ? undefined : fields.record[FIELD.swapped];

function readFoundFlag(fields: RecordFields): boolean | undefined {
  const {
    [FIELD.found]: found = null,
    [FIELD.absent]: absent,
    [FIELD.result]: result,
    [FIELD.value]: value,
  } = fields.record;
  if (parseBoolean(absent) === true) return false;
  // `found` is a flag if it looks like one, or if another field holds the value read. A lone 1 could be that value.
  if (isBlank(found) || (found !== 1 && parseBoolean(found) !== undefined) || (result ?? value ?? null) !== null)
    return parseBoolean(found);
  const name = fields.nameOf(FIELD.found);
  throw addColumnsAdvice(fields.createFieldError(FIELD.found, 'true or false'), '; if it holds what was read, pass', [
    ['result', name],
  ]);
}

/**
 * The record's result. A field such as `granted` or `found` stands in for it, unless the function has no use for one.
 */
export function readResult(fields: RecordFields, f: string): Json | undefined {
  const { record, plan } = fields;
  const result = record[FIELD.result];
  if (!plan.hasFlags || !isBlank(result) || returnsFoundValue(f) || isUpdate(f)) return result;
  const flag = isConditional(f) ? readSwappedField(fields, f) : (record[FIELD.swapped] ?? record[FIELD.found]);
  if (f === 'cas' && flag !== undefined) return parseBoolean(flag) ?? flag;
  return flag === undefined || (result === 0 && !isConditional(f)) ? result : flag;
}

/** The positions of the successful operations of some functions. */
export function findOkPositions(
  { operations }: { readonly operations: readonly MutableOperation[] },
  matches: (f: string) => boolean,
): number[] {
  return findPositions(operations, ({ f, outcome }) => outcome === 'ok' && matches(f));
}
