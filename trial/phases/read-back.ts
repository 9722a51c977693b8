/**
 * Tells a misunderstanding from a wrong value. An answer of the wrong form, such as "3" for 3, is the client's mistake.
 * An answer of the right form is left to the checker, however stale it is.
 */

import { isDeepStrictEqual } from 'node:util';
import { shortJson } from '../../checker/models/history-model.ts';
import { GRANT_FORM } from '../../checker/models/lease/lease.ts';
import { isToken } from '../../checker/models/lease/tokens.ts';
import type { ModelTraits } from '../../checker/models/traits.ts';
import { isOffset, isPolled } from '../../checker/models/whole/log.ts';
import { pushToGroup } from '../../history/lists.ts';
import type { Json } from '../../history/operation.ts';
import { COMMIT, LIST_COMMITTED, putsValue, returnsFoundValue } from '../../history/operation-names.ts';
import { stepsOf } from '../../workload/operation-kinds.ts';
import type { Exchange } from './probe.ts';

/** How a read shows the values written to its key. */
interface Form {
  /** The answer that is allowed for an unwritten key, besides null. */
  readonly empty: Json;
  expected(written: readonly Json[]): string;
  fits(found: Json, written: readonly Json[]): boolean;
  shows(found: Json, written: readonly Json[]): boolean;
}

const typeOf = (value: Json): string => (Array.isArray(value) ? 'list' : typeof value);
const latest = (written: readonly Json[]): string => shortJson(written.at(-1) ?? null);

const value: Form = {
  empty: null,
  expected: (written) => `${latest(written)}, as written`,
  fits: (found, written) => written.some((one) => typeOf(one) === typeOf(found)),
  shows: (found, written) => written.some((one) => isDeepStrictEqual(one, found)),
};
const list: Form = {
  empty: [],
  expected: (written) => `a list that includes ${latest(written)}`,
  fits: (found, written) => Array.isArray(found) && found.every((one) => value.fits(one, written)),
  shows: (found, written) => Array.isArray(found) && found.some((one) => value.shows(one, written)),
};
const log: Form = {
  empty: [],
  expected: (written) => `a list of [offset, message] pairs that includes the message ${latest(written)}`,
  fits: (found, written) => isPolled(found) && found.every(([, message]) => value.fits(message, written)),
  shows: (found, written) => isPolled(found) && found.some(([, message]) => value.shows(message, written)),
};
const text: Form = {
  ...value,
  expected: (written) => `a text that ends with ${latest(written)}`,
  shows: (found, written) => written.some((one) => value.shows(found, [one]) || String(found).endsWith(String(one))),
};
const sum: Form = {
  empty: 0,
  expected: () => 'the sum of the increments, as a number',
  fits: (found) => typeof found === 'number',
  shows: (found) => found !== 0,
};

export const UNWRITTEN = 'null for a key that was never written';

export class ReadBack {
  /** The latest read that missed a write. Null again, for good, once any read has shown one. */
  missed: (Exchange & { readonly expected: string }) | null = null;
  readonly #kind: ModelTraits['readBack'];
  readonly #form: Form | null;
  /** The values that may have been written to each key. */
  readonly #written = new Map<string | null, Json[]>();
  #wasShown = false;

  constructor({ readBack }: ModelTraits) {
    this.#kind = readBack;
    // Balances and tokens show no written value.
    this.#form = readBack && { value, list, text, sum, log, balances: null, token: null }[readBack];
  }

  get knowsForm(): boolean {
    return this.#form !== null;
  }

  /** Takes the exchanges in order. Returns what was expected if the answer has the wrong form, and null otherwise. */
  take(exchange: Exchange): string | null {
    const { f, key, value: argument } = exchange.invocation;
    const { outcome, result } = exchange.answer;
    if (this.#kind === 'balances' && f === 'read' && outcome === 'ok' && !isBalances(result))
      return 'an object with the balance of each account, as numbers';
    if (this.#kind === 'token' && f === 'acquire' && outcome === 'ok' && result !== true && !isToken(result))
      return GRANT_FORM;
    if (this.#form === null || f === COMMIT || f === LIST_COMMITTED) return null;
    if (f === 'txn') return this.#transaction(exchange);
    if (returnsFoundValue(f) || f === 'poll') return outcome === 'ok' ? this.#read(key, result, exchange) : null;
    const [expected, written = null] = f === 'cas' && Array.isArray(argument) ? argument : [undefined, argument];
    if (expected === null && result === false && !this.#written.has(key))
      return 'true, because null stands for a key that was never written';
    this.#write(key, written);
    if (this.#form === log && putsValue(f))
      return outcome !== 'ok' || isOffset(result) ? null : "the message's offset, as a number";
    const isWrong = f === 'append' && typeof result === 'string' && !result.endsWith(String(written));
    return isWrong ? 'the whole new text, or nothing' : null;
  }

  #transaction(exchange: Exchange): string | null {
    const { outcome, result } = exchange.answer;
    const steps = stepsOf(exchange.invocation);
    // A transaction on texts answers with a list of results, not with its steps.
    const isChecked = outcome === 'ok' && this.#form !== text;
    const answered = Array.isArray(result) && result.every(Array.isArray) ? (result as Json[][]) : [];
    if (isChecked && answered.length !== steps.length)
      return "the same steps, with each read's result in place of null";
    for (const [at, [f, key, argument]] of steps.entries()) {
      if (f !== 'r') this.#write(key, argument);
      const expected = f === 'r' && isChecked ? this.#read(key, answered[at]?.[2] ?? null, exchange) : null;
      if (expected !== null) return expected;
    }
    return null;
  }

  #write(key: string | null, written: Json): void {
    pushToGroup(this.#written, key, written);
  }

  #read(key: string | null, found: Json, exchange: Exchange): string | null {
    const form = this.#form as Form;
    const written = this.#written.get(key);
    if (written === undefined) return found === null || isDeepStrictEqual(found, form.empty) ? null : UNWRITTEN;
    const expected = form.expected(written);
    if (found !== null && !form.fits(found, written)) return expected;
    this.#wasShown ||= found !== null && form.shows(found, written);
    this.missed = this.#wasShown ? null : { ...exchange, expected };
    return null;
  }
}

function isBalances(result: Json): boolean {
  const balances = typeOf(result) === 'object' ? Object.values(result ?? {}) : [];
  return balances.length > 0 && balances.every((balance) => typeof balance === 'number');
}
