/** Takes each name, argument and answer as the file has it. No rule here depends on what a function is called. */

import type { Json, MutableOperation } from '../operation.ts';
import { sameJson } from '../same-json.ts';
import type { HistoryBuilder } from './builder/builder.ts';
import type { CallReader } from './builder/call-reader.ts';
import { NO_REASON_NOTE, readOutcome, readSuccessFlag } from './builder/outcomes.ts';
import { formatColumnsOption } from './dialect/columns.ts';
import { isEventDialect } from './dialect/dialect.ts';
import { slotOfField } from './dialect/field-names.ts';
import { extractResult, hasKeys, isPair, PLAIN_SHAPE } from './dialect/shapes.ts';
import * as FIELD from './dialect/slots.ts';
import { isBlank, isGenericStatus, parseBoolean, parseOutcome, type ReportedOutcome } from './dialect/vocabulary.ts';
import { formatMark, toMarkWord } from './doubts/marks.ts';
import { HistoryError, shortJson } from './format.ts';
import type { ParseSummary } from './read-audit.ts';
import type { ValueRules } from './value-rules.ts';

export const LITERAL_RULES: ValueRules = {
  /** A pair may be any argument. Only `[key nil]`, completed with the same key, shows one of Jepsen's tuples. */
  weighShape(shape, { invoked, completed }) {
    if (shape === PLAIN_SHAPE) return 'proves';
    if (shape.packing !== 'tuple' || shape.versions) return 'rules out';
    if (invoked === null && completed === undefined) return 'none';
    if (!isPair(invoked) || (isPair(completed) && !sameJson(invoked[0], completed[0]))) return 'rules out';
    if (invoked[1] !== null || !isPair(completed)) return 'none';
    return completed[1] === null ? 'suggests' : 'proves';
  },
  createCallReader: (builder) => new LiteralCalls(builder),
};

const FLAG_FIELDS = ['swapped', 'found', 'absent'] as const;
/** A function's answers are in the first of these that it fills. `value` is a completion's, and `outcome` a flag. */
const ANSWER_FIELDS = ['result', 'value', ...FLAG_FIELDS, 'outcome'] as const;
type AnswerField = (typeof ANSWER_FIELDS)[number];

const MISSING_KEY_NOTE =
  'failures that say that the key is missing, not judged (to answer null: --columns absent=FIELD:WORD)';
const FAILURE_WORD_NOTE =
  'answers that sound like failures, given to the model (for an unknown outcome: --columns info=FIELD:WORD)';
const NO_RESULTS_NOTE =
  'the file has no result field, so every answer is null; --map can take answers from another field';
const EMPTY_OBJECTS_HINT = "Go's json.Marshal drops lower-case fields: see docs/guides/histories.md#unexported-fields";

class LiteralCalls implements CallReader {
  readonly #builder: HistoryBuilder;
  /** A user's model takes objects. */
  readonly #operations: readonly MutableOperation[];
  /** By position, the expected values and the candidates for the answer. */
  readonly #expected: (Json | undefined)[] = [];
  readonly #answers: { [field in AnswerField]?: (Json | undefined)[] } = {};

  constructor(builder: HistoryBuilder) {
    this.#builder = builder;
    this.#operations = builder.history.objects;
  }

  nameFunction = (name: string): string => name;
  readInvokedValue = (): Json => this.#builder.fields.record[FIELD.value] ?? null;
  findAnswer = (): Json | undefined => this.#builder.fields.record[FIELD.result];
  mayBeUpdate = (): boolean => true;
  isSettled = (): boolean => false;
  isMarkAnswer = (): boolean => true;

  readInvocation(operation: MutableOperation, invokedValue: Json): void {
    const builder = this.#builder;
    // An event may lack its tuple as long as it does not succeed.
    if (invokedValue === null && hasKeys(builder.dialect.shape) && isEventDialect(builder.dialect)) return;
    operation.value = builder.requireArgument(operation.f, invokedValue);
    operation.key = builder.readKey(invokedValue);
    if (operation.value === null) builder.markIfFinal(operation);
    const expected = builder.fields.record[FIELD.expected];
    if (expected !== undefined) this.#expected[operation.index] = expected;
  }

  readCompletion(operation: MutableOperation, status: ReportedOutcome | null, invokedValue: Json): void {
    const builder = this.#builder;
    const value = builder.fields.record[FIELD.value];
    this.#readReply(operation, status, invokedValue);
    if (operation.value === null) builder.markIfFinal(operation);
    if (operation.outcome !== 'ok' || value === undefined) return;
    const answer = builder.requireResult(operation.f, invokedValue, value);
    // The other values are observed at the end, when it is known which functions have results.
    if (answer === null) builder.echoes.observe(operation, null);
    this.#keep('value', operation, answer);
  }

  readOperation(operation: MutableOperation, status: ReportedOutcome | null): ReportedOutcome | null {
    this.readInvocation(operation, this.readInvokedValue());
    return this.#readReply(operation, status, this.readInvokedValue());
  }

  #readReply(operation: MutableOperation, status: ReportedOutcome | null, invokedValue: Json): ReportedOutcome | null {
    const { fields, audit, dialect } = this.#builder;
    const { record, line, plan } = fields;
    const { f, error, completedAt } = operation;
    const reported = readOutcome(fields, status, status === 'ok');
    if (fields.declaredOutcome === undefined && completedAt !== null) {
      if (reported === 'absent') throw this.#createMissingKeyError(operation, FIELD.outcome);
      if (reported !== 'ok' && error !== null && parseOutcome(error) === 'absent') {
        if (status === null) throw this.#createMissingKeyError(operation, FIELD.error);
        audit.assume(MISSING_KEY_NOTE, line);
      }
    }
    operation.outcome = reported === 'absent' ? 'info' : (reported ?? (completedAt === null ? 'info' : 'ok'));
    const result = record[FIELD.result] ?? null;
    const withoutKey = extractResult(dialect.shape, f, invokedValue, result);
    operation.result = withoutKey === undefined ? result : withoutKey;
    this.#keep('result', operation, operation.result);
    if (reported === null && isGenericStatus(result) && parseOutcome(result) !== 'ok')
      audit.assume(FAILURE_WORD_NOTE, line);
    if (!plan.hasFlags) return reported;
    for (const field of FLAG_FIELDS) this.#keep(field, operation, record[slotOfField(field)]);
    // Beside a status, a flag such as `ok` is the store's answer.
    if (status !== null) this.#keep('outcome', operation, readSuccessFlag(fields));
    else if (error === null && readSuccessFlag(fields) === false) audit.assume(NO_REASON_NOTE, line);
    return reported;
  }

  #keep(field: AnswerField, { index, outcome }: MutableOperation, answer: Json = null): void {
    if (answer === null || outcome !== 'ok') return;
    this.#answers[field] ??= [];
    this.#answers[field][index] = answer;
  }

  /** "Not found" is an answer to some functions and a failure of others, and only the user knows which. */
  #createMissingKeyError({ f, key }: MutableOperation, slot: number): HistoryError {
    const { fields } = this.#builder;
    const field = fields.nameOf(slot);
    const word = fields.record[slot];
    const error = fields.error(`"${field}" of ${f} is ${shortJson(word)}, which may be an answer or a failure`);
    for (const meaning of ['absent', 'fail'] as const) {
      const columns = formatMark({ meaning, field, word: toMarkWord(word, key), functions: [f] });
      const purpose = meaning === 'absent' ? 'to give your model the answer null' : 'to leave such calls out';
      error.advising(`; ${purpose}, pass ${formatColumnsOption(columns)}`, { columns });
    }
    return error;
  }

  finish({ fields, records }: ParseSummary): string[] {
    const { echoes } = this.#builder;
    const operations = this.#operations;
    const notes: string[] = [];
    const answered = new Set<string>();
    for (const field of ANSWER_FIELDS) {
      const answers = this.#answers[field];
      if (answers === undefined) continue;
      if (field === 'value') this.#observeEchoes(answers, answered);
      // Unless answers have a field of their own, the model gets even an echo.
      const mayBeEcho =
        field === 'value' && Boolean(fields.result ?? fields.swapped ?? fields.found ?? this.#answers.outcome);
      const names = this.#findFunctions(answers, (_, { f }) => !mayBeEcho || echoes.hasAnswers(f));
      const dropped = [...names].filter((f) => answered.has(f));
      if (field !== 'value' && dropped.length > 0) this.#requireNoDenial(field, `${fields[field]?.at(-1)}`, dropped);
      if (dropped.length > 0)
        notes.push(
          `not judged: "${fields[field]?.at(-1)}" beside the answers of ${dropped.join(', ')}; --map can return both`,
        );
      for (const [at, operation] of operations.entries())
        if (names.has(operation.f) && !answered.has(operation.f)) operation.result = answers[at] ?? operation.result;
      for (const f of names) answered.add(f);
    }
    this.#pairExpectedValues();
    const isAlwaysEmpty = (part: 'value' | 'result'): boolean =>
      operations.every((call) => sameJson(call[part] ?? {}, {})) && operations.some((call) => call[part] !== null);
    if (isAlwaysEmpty('result')) notes.push(`every answer is {}; ${EMPTY_OBJECTS_HINT}`);
    else if (isAlwaysEmpty('value')) notes.push(`every argument is {}; ${EMPTY_OBJECTS_HINT}`);
    return answered.size === 0 && records === 'operations' && fields.value && !fields.result
      ? [NO_RESULTS_NOTE]
      : notes;
  }

  /** The functions that are `answered` already keep their results. */
  #observeEchoes(values: readonly (Json | undefined)[], answered: ReadonlySet<string>): void {
    const { echoes } = this.#builder;
    const operations = this.#operations;
    values.forEach((value, at) => {
      const operation = operations[at] as MutableOperation;
      echoes.observe(operation, value as Json);
      if (answered.has(operation.f)) echoes.forget(operation.f);
    });
  }

  /** Throws if a flag says no beside an answer that does not. A flag that only other functions set is unused. */
  #requireNoDenial(field: AnswerField, name: string, functions: readonly string[]): void {
    const flags = this.#answers[field] ?? [];
    const users = this.#findFunctions(flags, (flag) => parseBoolean(flag) === true);
    const isAboutKey = field === 'found' || field === 'absent';
    for (const { f, index, result } of this.#operations) {
      const saysNo = parseBoolean(flags[index]) === (field === 'absent') && (users.size === 0 || users.has(f));
      if (!saysNo || !functions.includes(f) || (isAboutKey ? result === null : result === false)) continue;
      if (field === 'outcome' && result === null) continue;
      const what = `"${name}" of ${f} is ${flags[index]}, but your model would get only the answer ${shortJson(result)}`;
      const error = new HistoryError(`${what}; --map can return both`, null);
      // A mark would also turn calls that timed out into answers.
      if (this.#operations.some((call) => call.f === f && call.outcome !== 'ok')) throw error;
      const meaning = isAboutKey ? 'absent' : 'refused';
      const columns = formatMark({ meaning, field: name, word: toMarkWord(flags[index]), functions: [f] });
      const advice = `; to give it ${isAboutKey ? null : false}, pass ${formatColumnsOption(columns)}`;
      throw error.advising(advice, { columns });
    }
  }

  /** A function that uses the field `expected` takes `[expected, value]`. A blank that every record has is unused. */
  #pairExpectedValues(): void {
    const operations = this.#operations;
    const isEverywhere = operations.every((_, at) => this.#expected[at] !== undefined);
    const names = this.#findFunctions(this.#expected, (expected) => !isEverywhere || !isBlank(expected));
    for (const f of names) this.#builder.echoes.forget(f);
    for (const [at, operation] of names.size === 0 ? [] : operations.entries())
      if (names.has(operation.f)) operation.value = [this.#expected[at] ?? null, operation.value];
  }

  /** The functions that have a matching value. `values` are by position. */
  #findFunctions(
    values: readonly (Json | undefined)[],
    matches: (value: Json, operation: MutableOperation) => boolean,
  ): Set<string> {
    const names = new Set<string>();
    values.forEach((value, at) => {
      const operation = this.#operations[at] as MutableOperation;
      if (matches(value as Json, operation)) names.add(operation.f);
    });
    return names;
  }
}
