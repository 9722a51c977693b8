/**
 * Checks, before any fault is injected, that a user's client reads back what it wrote. An answer of the wrong form,
 * such as "3" for 3, is a bug in the client. An answer of the right form is left to the checker, however stale it is.
 */

import { isDeepStrictEqual } from 'node:util';
import { shortJson } from '../../checker/models/history-model.ts';
import { GRANT_FORM } from '../../checker/models/lease/lease.ts';
import { isToken } from '../../checker/models/lease/tokens.ts';
import type { ModelTraits } from '../../checker/models/traits.ts';
import { isOffset, isPollResult } from '../../checker/models/whole/log.ts';
import { listEntries, readsManyKeys } from '../../history/declarations/key-reads.ts';
import {
  describeAnswerLayout,
  expectedValueOf,
  listWrites,
  rangeOf,
  touchesKey,
} from '../../history/declarations/keys-and-values.ts';
import {
  actsOn,
  isAcquire,
  isPlainRead,
  isPoll,
  isReadOnlyOperation,
  isReadStep,
  isTransaction,
  microOpsOf,
  reportsFoundValue,
  storesValue,
} from '../../history/declarations/questions.ts';
import type { Json } from '../../history/operation.ts';
import type { AnsweredCall } from './probe.ts';

/** How a read shows the values written to its key. */
interface ReadForm {
  /** The answer that is allowed for an unwritten key, besides null. */
  readonly empty: Json;
  describeExpected(written: readonly Json[]): string;
  hasRightType(found: Json, written: readonly Json[]): boolean;
  containsWritten(found: Json, written: readonly Json[]): boolean;
}

const typeOf = (value: Json): string => (Array.isArray(value) ? 'list' : typeof value);
const formatLatest = (written: readonly Json[]): string => shortJson(written.at(-1) ?? null);

const valueForm: ReadForm = {
  empty: null,
  describeExpected: (written) => `${formatLatest(written)}, as written`,
  hasRightType: (found, written) => written.some((item) => typeOf(item) === typeOf(found)),
  containsWritten: (found, written) => written.some((item) => isDeepStrictEqual(item, found)),
};
const listForm: ReadForm = {
  empty: [],
  describeExpected: (written) => `a list that includes ${formatLatest(written)}`,
  hasRightType: (found, written) =>
    Array.isArray(found) && found.every((item) => valueForm.hasRightType(item, written)),
  containsWritten: (found, written) =>
    Array.isArray(found) && found.some((item) => valueForm.containsWritten(item, written)),
};
const logForm: ReadForm = {
  empty: [],
  describeExpected: (written) => `a list of [offset, message] pairs that includes the message ${formatLatest(written)}`,
  hasRightType: (found, written) =>
    isPollResult(found) && found.every(([, message]) => valueForm.hasRightType(message, written)),
  containsWritten: (found, written) =>
    isPollResult(found) && found.some(([, message]) => valueForm.containsWritten(message, written)),
};
const textForm: ReadForm = {
  ...valueForm,
  describeExpected: (written) => `a text that ends with ${formatLatest(written)}`,
  containsWritten: (found, written) =>
    written.some((item) => valueForm.containsWritten(found, [item]) || String(found).endsWith(String(item))),
};
const sumForm: ReadForm = {
  empty: 0,
  describeExpected: () => 'the sum of the increments, as a number',
  hasRightType: (found) => typeof found === 'number',
  containsWritten: (found) => found !== 0,
};

export const EXPECTED_FOR_UNWRITTEN = 'null for a key that was never written';

export class ReadBackCheck {
  /** The latest read that missed a write. Null again, for good, once any read has shown one. */
  missed: (AnsweredCall & { readonly expected: string }) | null = null;
  readonly #kind: ModelTraits['readBack'];
  readonly #form: ReadForm | null;
  /** The values that may have been written to each key. */
  readonly #written = new Map<string | null, Json[]>();
  #hasReadBack = false;

  constructor({ readBack }: ModelTraits) {
    this.#kind = readBack;
    // Balances and tokens show no written value.
    this.#form =
      readBack &&
      { value: valueForm, list: listForm, text: textForm, sum: sumForm, log: logForm, balances: null, token: null }[
        readBack
      ];
  }

  get knowsForm(): boolean {
    return this.#form !== null;
  }

  /** Takes the exchanges in order. Returns what was expected if the answer has the wrong form, and null otherwise. */
  observe(exchange: AnsweredCall): string | null {
    const { invocation, answer } = exchange;
    const { outcome, result } = answer;
    if (this.#kind === 'balances' && isPlainRead(invocation) && outcome === 'ok' && !isBalances(result))
      return 'an object with the balance of each account, as numbers';
    if (this.#kind === 'token' && isAcquire(invocation) && outcome === 'ok' && result !== true && !isToken(result))
      return GRANT_FORM;
    if (this.#form === null || actsOn(invocation, 'offsets')) return null;
    if (isTransaction(invocation)) return this.#checkTransaction(exchange);
    if (reportsFoundValue(invocation) || isPoll(invocation))
      return outcome === 'ok' ? this.#checkRead(invocation.key, result, exchange) : null;
    if (readsManyKeys(invocation)) return outcome === 'ok' ? this.#checkEntries(exchange) : null;
    if (isReadOnlyOperation(invocation)) return null;
    if (expectedValueOf(invocation) === null && result === false && !this.#written.has(invocation.key))
      return 'true, because null stands for a key that was never written';
    const [[key, written] = [invocation.key, null]] = listWrites(invocation);
    this.#noteWrite(key, written);
    if (this.#form === logForm && storesValue(invocation))
      return outcome !== 'ok' || isOffset(result) ? null : "the message's offset, as a number";
    const isWrong = actsOn(invocation, 'text') && typeof result === 'string' && !result.endsWith(String(written));
    return isWrong ? 'the whole new text, or nothing' : null;
  }

  #checkTransaction(exchange: AnsweredCall): string | null {
    const { outcome, result } = exchange.answer;
    const microOps = microOpsOf(exchange.invocation);
    // A transaction on texts answers with a list of results, not with its micro-operations [f, key, value].
    const isChecked = outcome === 'ok' && this.#form !== textForm;
    const returnedOps = Array.isArray(result) && result.every(Array.isArray) ? (result as Json[][]) : [];
    if (isChecked && returnedOps.length !== microOps.length)
      return "the same steps, with each read's result in place of null";
    for (const [at, step] of microOps.entries()) {
      const [, key, argument] = step;
      if (!isReadStep(step)) this.#noteWrite(key, argument);
      const expected =
        isReadStep(step) && isChecked ? this.#checkRead(key, returnedOps[at]?.[2] ?? null, exchange) : null;
      if (expected !== null) return expected;
    }
    return null;
  }

  #checkEntries(exchange: AnsweredCall): string | null {
    const { invocation, answer } = exchange;
    const entries = listEntries({ ...invocation, outcome: 'ok', result: answer.result });
    const form = describeAnswerLayout(invocation);
    if (entries === null) return form;
    const values = new Map(entries);
    const written = [...this.#written.keys()].filter((key) => touchesKey(invocation, key));
    for (const key of new Set([...values.keys(), ...written])) {
      // The answer may repeat a key that the call names, with null for its value.
      const isNamed = rangeOf(invocation) === null && touchesKey(invocation, key);
      if (!isNamed && !this.#written.has(key)) return `${form}, with only keys that were written`;
      const expected = this.#checkRead(key, values.get(String(key)) ?? null, exchange);
      if (expected !== null) return `for ${key} the value ${expected}`;
    }
    return null;
  }

  #noteWrite(key: string | null, written: Json): void {
    this.#written.getOrInsert(key, []).push(written);
  }

  #checkRead(key: string | null, found: Json, exchange: AnsweredCall): string | null {
    const form = this.#form as ReadForm;
    const written = this.#written.get(key);
    const isEmpty = found === null || isDeepStrictEqual(found, form.empty);
    if (written === undefined && isEmpty) return null;
    if (written === undefined) return EXPECTED_FOR_UNWRITTEN;
    const expected = form.describeExpected(written);
    if (found !== null && !form.hasRightType(found, written)) return expected;
    this.#hasReadBack ||= found !== null && form.containsWritten(found, written);
    this.missed = this.#hasReadBack ? null : { ...exchange, expected };
    return null;
  }
}

function isBalances(result: Json): boolean {
  const balances = typeOf(result) === 'object' ? Object.values(result ?? {}) : [];
  return balances.length > 0 && balances.every((balance) => typeof balance === 'number');
}
