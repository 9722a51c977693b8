/**
 * Reads arguments and answers for the built-in models. It gives each function its standard name, and goes by that name
 * to tell what the record's fields mean. What one record leaves open, replies/ decides at the end of the file.
 */

import { readsManyKeys } from '../declarations/key-reads.ts';
import type { CallReader } from '../formats/builder/call-reader.ts';
import { compareResults, requireConsistentResult } from '../formats/builder/contradictions.ts';
import { readOutcome, setOutcome } from '../formats/builder/outcomes.ts';
import type { RecordFields } from '../formats/dialect/fields.ts';
import { extractResult, hasKeys, isPair, PLAIN_SHAPE } from '../formats/dialect/shapes.ts';
import * as FIELD from '../formats/dialect/slots.ts';
import { isStepList } from '../formats/dialect/steps.ts';
import {
  isBlank,
  isOutcomeWord,
  parseOutcome,
  type ReportedOutcome,
  standardFunctionName,
} from '../formats/dialect/vocabulary.ts';
import { excerpt, shortJson } from '../formats/format.ts';
import { formatLocation } from '../formats/location.ts';
import type { ParseSummary } from '../formats/read-audit.ts';
import { FINAL_READ, type Json, type MutableOperation } from '../operation.ts';
import { changesState, isRead, returnsFoundValue } from '../operation-names.ts';
import { sameJson } from '../same-json.ts';
import { ProvisionalCalls } from './replies/provisional-calls.ts';
import { resolveReplies } from './replies/resolve.ts';
import { isConditional, isKnownFunction, readResult, SIGNAL } from './replies/signals.ts';
import { HTTP_OK, isOutcomeWordOr200 } from './replies/statuses.ts';
import { isLargeFloat, isNotFoundWord } from './workloads/conventions.ts';

/** For these functions, a value of "" means that there is no argument. */
const FUNCTIONS_WITHOUT_TEXT: ReadonlySet<string> = new Set(['delete', 'acquire', 'release', 'inc', 'dec', 'generate']);
const IGNORED_EXPECTED_NOTE = 'operations other than cas with an expected value, which is not judged';
export const TAKEN_AS_TXN_NOTE = 'operations whose values are micro-operations, taken as transactions (txn)';
const SAYS_NO = SIGNAL.notFound | SIGNAL.notSucceeded;

export class CallRewriter extends ProvisionalCalls implements CallReader {
  readonly nameFunction = standardFunctionName;

  /** The record's value, or `[expected, new]` for a compare-and-set with a separate field for the expected value. */
  readInvokedValue(f: string, isCompletion: boolean): Json {
    const { record, line } = this.fields;
    // A completed read's value is only its result, unless it also holds the argument: a key, or micro-operations.
    const isResult =
      isCompletion &&
      (f === 'generate' || (returnsFoundValue(f) && !isStepList(record[FIELD.value]) && !hasKeys(this.dialect.shape)));
    if (isResult) return null;
    const given = record[FIELD.value] ?? null;
    const expected = record[FIELD.expected];
    const isOrdealExport = this.dialect.records === 'own operations';
    const value = given === '' && FUNCTIONS_WITHOUT_TEXT.has(f) && !isOrdealExport ? null : given;
    if (expected === undefined) return value;
    // An unknown function with an expected value may be a cas under another name.
    if (f === 'cas' || (!isKnownFunction(f) && f !== 'txn' && expected !== null && expected !== ''))
      return [expected, value];
    if (!isBlank(expected)) this.builder.audit.assume(IGNORED_EXPECTED_NOTE, line);
    return value;
  }

  /** Whether `"ok": false` may mean something other than a failure, which replies/flags.ts decides at the end. */
  #defersFlag(f: string, status: ReportedOutcome | null): boolean {
    return this.fields.plan.hasFlags && (isKnownFunction(f) || (status === 'ok' && f !== 'txn'));
  }

  readInvocation(operation: MutableOperation, invokedValue: Json): void {
    const name = operation.f;
    const { shape, keylessLine } = this.dialect;
    // A read may lack its key as long as it does not succeed.
    const isKeylessRead = invokedValue === null && isRead(name) && hasKeys(shape);
    const argument = isKeylessRead ? null : this.builder.requireArgument(name, invokedValue);
    const key = isKeylessRead ? null : this.builder.readKey(invokedValue);
    if (keylessLine !== undefined && isRead(name) && isPair(invokedValue) && invokedValue[1] === null)
      throw this.fields
        .error(
          `${shortJson(invokedValue)} is a [key value] tuple, but the operation on ${formatLocation(keylessLine)} has no key: add it`,
        )
        .advising(', or pass --no-tuples', { tuples: false });
    const f = name !== 'txn' && isStepList(argument) ? 'txn' : name;
    if (f !== name) {
      this.builder.audit.assume(TAKEN_AS_TXN_NOTE, this.fields.line);
      this.builder.functions.set(f, f);
    }
    // Preprocessed histories have a read's result as its argument.
    const hasArgument = !isRead(f) || (shape === PLAIN_SHAPE && Array.isArray(argument));
    operation.f = f;
    operation.key = key;
    operation.value = hasArgument ? argument : null;
    this.builder.markIfFinal(operation);
  }

  readCompletion(
    operation: MutableOperation,
    given: ReportedOutcome | null,
    invokedValue: Json,
    isType: boolean,
  ): void {
    this.#readCompletion(operation, given, invokedValue, isType);
    this.#noteAnswer(operation);
  }

  readOperation(operation: MutableOperation, given: ReportedOutcome | null): ReportedOutcome | null {
    const reported = this.#readOperation(operation, given);
    this.#noteAnswer(operation);
    return reported;
  }

  #noteAnswer({ f, value, outcome, result, error }: MutableOperation): void {
    const { answers } = this;
    if (error !== null && isRead(f) && parseOutcome(error) === 'absent') answers.add('missing key');
    if (isLargeFloat(value) || isLargeFloat(result)) answers.add('large float');
    if (result === null) {
      if (outcome === 'ok' && f === 'get') answers.add('nil');
      return;
    }
    if (typeof result !== 'string' && result !== 0 && result !== HTTP_OK) return;
    const isInResultField = this.fields.record[FIELD.result] !== undefined;
    if (isBlank(result) && !(isInResultField && isRead(f))) answers.add('blank');
    if (isInResultField && isOutcomeWordOr200(result)) answers.add('status');
    if (isNotFoundWord(result)) answers.add('not-found word');
  }

  #readCompletion(
    operation: MutableOperation,
    given: ReportedOutcome | null,
    invokedValue: Json,
    isType: boolean,
  ): void {
    const { builder, fields } = this;
    const { f, index } = operation;
    const status = isType ? typeOrAbsence(fields, given, f) : given;
    const reported = readOutcome(fields, status, this.#defersFlag(f, status)) ?? 'ok';
    setOutcome(operation, reported);
    const signals = this.replies.observe(fields, index, f, status !== null);
    builder.markIfFinal(operation);
    if (operation.outcome !== 'ok') return;
    const value = fields.record[FIELD.value];
    const resultField = readResult(fields, f);
    const rawResult = reported === 'absent' ? null : (resultField ?? value);
    if (resultField !== undefined && (value ?? null) !== null && reported !== 'absent' && returnsFoundValue(f))
      this.replies.valueFields[index] = extractResult(this.dialect.shape, f, invokedValue, value as Json);
    const result = rawResult === undefined ? null : builder.requireResult(f, invokedValue, rawResult);
    if (rawResult === undefined && (signals & SAYS_NO) === 0) builder.noteMissingResult(f);
    if (f === 'txn') {
      // The steps have places for their answers, so a list that only repeats them need not be kept.
      if (!sameJson(result, operation.value)) operation.result = result;
      requireConsistentResult(operation, false, fields.line);
      return;
    }
    const mayBeEcho = (resultField ?? null) === null && value !== undefined && reported !== 'absent' && !isRead(f);
    // A call that may turn out to have failed says nothing about the others.
    if (mayBeEcho && result === null && (signals & SAYS_NO) !== 0) return;
    if (!mayBeEcho || builder.echoes.observe(operation, result)) operation.result = result;
  }

  #readOperation(operation: MutableOperation, given: ReportedOutcome | null): ReportedOutcome | null {
    const { builder, fields } = this;
    const { f, index, completedAt } = operation;
    const isOrdealExport = this.dialect.records === 'own operations';
    // A transaction's result is never text, so a word such as "OK" there is a status.
    const word = fields.record[FIELD.result] ?? null;
    const resultIsStatus = f === 'txn' && !isOrdealExport && isOutcomeWord(word);
    const status = given ?? (resultIsStatus ? (parseOutcome(word) ?? 'info') : null);
    const reported = readOutcome(fields, status, completedAt !== null && this.#defersFlag(f, status));
    const value = this.readInvokedValue(f, false);
    const argument = builder.requireArgument(f, value);
    operation.key = builder.readKey(value);
    operation.value = argument;
    builder.markIfFinal(operation);
    setOutcome(operation, reported ?? (completedAt === null ? 'info' : 'ok'));
    const signals =
      isOrdealExport && !fields.plan.hasFlags ? 0 : this.replies.observe(fields, index, f, status !== null);
    const resultField = reported === 'absent' ? null : resultIsStatus ? undefined : readResult(fields, f);
    if (resultField !== undefined) operation.result = builder.requireResult(f, value, resultField);
    if (operation.outcome !== 'ok') return reported;
    if (f === 'txn') requireConsistentResult(operation, true, fields.line);
    if (resultField === undefined && readsManyKeys(operation)) builder.noteMissingResult(f);
    // The rest concerns reads whose value field may hold the value read. If they have a result field too,
    // replies/blanks.ts chooses between the two at the end of the file.
    if ((resultField !== undefined && argument === null) || !returnsFoundValue(f)) return reported;
    if (resultField !== undefined) {
      if (reported !== 'absent') this.replies.valueFields[index] = argument;
      return reported;
    }
    if (isOrdealExport && value !== null)
      throw fields.error(
        `a ${excerpt(f)} that is ok has the "value" ${shortJson(value)} and no "result"; expected the returned value as "result"`,
      );
    // One column may hold both arguments and results.
    if (argument === null && (signals & SAYS_NO) === 0) builder.noteMissingResult(f);
    if (operation.value !== FINAL_READ || argument === FINAL_READ) operation.value = null;
    operation.result = argument;
    return reported;
  }

  findAnswer(f: string): Json | undefined {
    const { [FIELD.result]: result, [FIELD.value]: value } = this.fields.record;
    return result ?? (isRead(f) && this.dialect.shape === PLAIN_SHAPE && value !== FINAL_READ ? value : null);
  }

  mayBeUpdate = (name: string): boolean => name === 'txn' || changesState(standardFunctionName(name));

  isSettled = ({ f }: MutableOperation): boolean => f === 'txn';

  isMarkAnswer = (meaning: 'refused' | 'absent', f: string): boolean =>
    meaning === 'refused' ? isConditional(f) : returnsFoundValue(f) && !isRead(f);

  finish(parseSummary: ParseSummary): string[] {
    resolveReplies(this, parseSummary);
    return compareResults(this.builder);
  }
}

/** Beside a type that gives the outcome, a status matters only if it says that the key is missing. */
const typeOrAbsence = ({ record }: RecordFields, type: ReportedOutcome | null, f: string) =>
  record[FIELD.outcome] !== undefined &&
  (isRead(f) || type === 'fail' || (type === 'ok' && f === 'delete')) &&
  parseOutcome(record[FIELD.outcome] as Json) === 'absent'
    ? 'absent'
    : type;
