/**
 * Guesses what a store held before a history began, from the first reads that no write explains. When a history file
 * has a violation, it is judged again with these guesses, to tell the user whether `--initial` would explain it.
 */

import { operationTraitsOf } from '../../history/declarations/built-in.ts';
import { splitIntoKeyReads } from '../../history/declarations/key-reads.ts';
import { listReads } from '../../history/declarations/keys-and-values.ts';
import { isSetWrite } from '../../history/declarations/questions.ts';
import { isWatch } from '../../history/declarations/watches.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { PUT_IF_VERSION } from '../../history/operation-names.ts';
import { sameJson } from '../../history/same-json.ts';
import { toMapKey } from '../explain/detection.ts';
import type { JudgeOptions } from '../judge-options.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import { isRealTimeLevel } from '../transactions/lost-appends.ts';
import type { AnomalyShape, Verdict } from '../verdict.ts';
import type { HistoryModel, NamedModel } from './history-model.ts';
import { parseKeyedSteps } from './initial-values.ts';
import { isCollection, type ModelTraits } from './traits.ts';

/** The models that judge a whole history list no functions. */
type AnyModel = NamedModel & Partial<Pick<HistoryModel, 'functions' | 'initial'>>;

export interface InitialGuess {
  /** As `--initial` takes it. */
  readonly initial: Json;
  /** By key (null in a history without keys), the values that differ from an empty store. A collection's is a list. */
  readonly values: readonly (readonly [key: string | null, value: Json])[];
  /**
   * Whether nothing else explains the reads of these values. If not, the guess is only worth telling if the history
   * passes with it.
   */
  readonly isNeeded: boolean;
}

/** If more elements than this are unexplained, they are not treated as leftovers from an earlier test. */
const ELEMENTS_MAX = 1000;
/** Stands for the value after an increment or an append, which is unknown and so may explain any read. */
const ANY_VALUE = Symbol('any value');
const UNWRITTEN_VALUE_ANOMALIES: readonly AnomalyShape[] = ['never-written', 'from-the-future', 'aborted-read'];

/**
 * Returns the guesses, simplest first: one value for all keys, then one for each. Empty if the first reads suggest
 * nothing but an empty store.
 * @param deadlineMs when to give up, by `performance.now()`
 */
export function guessInitialValues(
  operations: readonly Operation[],
  model: AnyModel,
  { judging: judgeOptions, keys, anomalies, isolation }: Verdict,
  { initialOfFormat, nilReads }: JudgeOptions,
  deadlineMs = Number.POSITIVE_INFINITY,
): InitialGuess[] {
  const { holds: dataType } = model.traits;
  if (!model.acceptedOptions?.includes('initial') || dataType === 'balances') return [];
  // `--initial` cannot give a key a version.
  if (operations.some(({ f }) => f === PUT_IF_VERSION)) return [];
  const hasElements = isCollection(model.traits);
  const empty = hasElements ? [] : (model.initial ?? null);
  // A watch may deliver an initial value at any time.
  const ignoresRealTime =
    operations.some(isWatch) ||
    judgeOptions?.expect?.every((level) => level !== 'linearizable' && !isRealTimeLevel(level)) === true;
  const keyGuesses = [...collectAccessesByKey(operations, model, deadlineMs)].map(([key, accesses]) => {
    const reads = classifyReads(accesses, ignoresRealTime).filter(({ value }) => value !== null || nilReads !== 'any');
    if (dataType === 'count' && !reads.some(({ isEarly }) => isEarly)) return { key, ...guessCount(accesses) };
    return { key, ...(hasElements ? guessElements(reads, dataType) : guessValue(reads, empty)) };
  });
  const failedKeys = new Set([...keys, ...anomalies].map(({ key }) => key));
  const knowsFailedKeys = !hasElements && keyGuesses.some(({ key }) => failedKeys.has(key));
  // Judging transactions again is slow, and an initial value can't explain most of their anomalies.
  const mayHelp = isolation === undefined || anomalies.some(({ shape }) => UNWRITTEN_VALUE_ANOMALIES.includes(shape));
  // One value for all keys would turn a late read that found its key empty into a value that nobody wrote.
  const hasKeyFoundEmpty = keyGuesses.some(({ needed, possible }) => needed === undefined && possible === null);
  // First guess only the values that nothing else explains, then the bolder ones. A key that passed keeps the cautious
  // guess.
  const guesses = (mayHelp ? [true, false] : [true]).map((isNeeded) => {
    const all = keyGuesses.flatMap(({ key, needed, possible }) => {
      const value = isNeeded || (knowsFailedKeys && !failedKeys.has(key)) ? needed : possible;
      return value === undefined ? [] : [[key, value] as const];
    });
    const values = all.filter(([, value]) => !sameJson(value, initialOfFormat ?? empty));
    const [key = null, sharedValue = null] = values[0] ?? [];
    const valueByKey = Object.fromEntries(all.filter(([, value]) => !sameJson(value, empty)));
    const isShared = values.length > 0 && !hasKeyFoundEmpty && all.every(([, value]) => sameJson(value, sharedValue));
    return {
      shared: isShared ? [{ initial: sharedValue, values, isNeeded }] : [],
      byKey: key === null ? [] : [{ initial: valueByKey, values, isNeeded }],
    };
  });
  const inOrder: InitialGuess[] = [
    ...guesses.flatMap(({ shared }) => shared),
    ...guesses.flatMap(({ byKey }) => byKey),
  ];
  return inOrder.filter((guess) => guess === inOrder.find(({ initial }) => sameJson(initial, guess.initial)));
}

interface Read {
  readonly operation: Operation;
  readonly value: Json;
  /** Whether it may have found the initial value: no write was acknowledged before it began. */
  readonly isEarly: boolean;
  /** Whether a write that began in time may have stored the value. */
  readonly isExplained: boolean;
  /** Whether a failed write had this value. The read is then more likely an anomaly than a sign of an initial value. */
  readonly matchesFailedWrite: boolean;
}

interface KeyGuess {
  /** The key's initial value, if its first reads cannot be explained without one. */
  readonly needed: Json | undefined;
  /** A bolder guess, from reads that may also have another explanation. */
  readonly possible: Json | undefined;
}

function guessValue(reads: readonly Read[], empty: Json): KeyGuess {
  const early = reads.filter(({ isEarly }) => isEarly);
  const unexplained = early.filter(({ isExplained, matchesFailedWrite }) => !isExplained && !matchesFailedWrite);
  // If first reads disagree, believe the one that found the store empty.
  const needed = unexplained.find(({ value }) => value === empty) ?? unexplained[0];
  const possible = needed ?? early[0] ?? reads.find(({ isExplained }) => !isExplained);
  return { needed: needed?.value, possible: possible?.value };
}

/** A counter's first read, less the changes that were acknowledged before its answer. */
function guessCount(accesses: readonly Access[]): KeyGuess {
  let sum = 0;
  for (const { operation, ...access } of accesses) {
    const rest = 'found' in access ? Number(access.found) - sum : null;
    // A count that is too low is more likely a lost update.
    if (rest !== null) return { needed: undefined, possible: rest > 0 ? rest : undefined };
    if (operation.outcome === 'ok') sum += (operation.f === 'dec' ? -1 : 1) * Number(operation.value ?? 1);
  }
  return { needed: undefined, possible: undefined };
}

function guessElements(reads: readonly Read[], dataType: ModelTraits['holds']): KeyGuess {
  const elementsOf = (subset: readonly Read[]): Json | undefined => {
    const leftovers = subset.filter(({ value, isExplained }) => value !== null && !isExplained);
    const elements = [...new Map(leftovers.map(({ value }) => [toMapKey(value), value])).values()];
    return elements.length > ELEMENTS_MAX ? undefined : dataType === 'stack' ? elements.reverse() : elements;
  };
  // A set's first read shows all its leftovers. A queue's come out before anything else.
  const end = reads.findIndex(({ operation, value, isExplained }) =>
    dataType === 'set' ? operation !== reads[0]?.operation : isExplained || value === null,
  );
  const first = (end < 0 ? reads : reads.slice(0, end)).filter(({ matchesFailedWrite }) => !matchesFailedWrite);
  return { needed: elementsOf(first), possible: elementsOf(reads) };
}

type Access = { readonly operation: Operation } & (
  | { readonly found: Json }
  | { readonly put: Json | typeof ANY_VALUE }
);

/** Classifies one key's reads. `ignoresRealTime` is set if the expected consistency model allows stale reads. */
function classifyReads(accesses: readonly Access[], ignoresRealTime: boolean): Read[] {
  const putAt = new Map<Value | typeof ANY_VALUE, number>();
  const failed = new Set<Value | typeof ANY_VALUE>();
  let changedAt = Number.POSITIVE_INFINITY;
  for (const access of accesses) {
    if (!('put' in access)) continue;
    const { operation } = access;
    const put = access.put === ANY_VALUE ? ANY_VALUE : toMapKey(access.put);
    if (operation.outcome === 'fail') failed.add(put);
    else putAt.set(put, Math.min(putAt.get(put) ?? operation.invokedAt, operation.invokedAt));
    if (operation.outcome === 'ok') changedAt = Math.min(changedAt, operation.completedAt ?? changedAt);
  }
  return accesses.flatMap((access): Read[] => {
    if (!('found' in access)) return [];
    const { operation } = access;
    const put = toMapKey(access.found);
    const times = [putAt.get(put), putAt.get(ANY_VALUE)];
    const isExplained = times.some(
      (at) => at !== undefined && (ignoresRealTime || at <= (operation.completedAt ?? at)),
    );
    const isEarly = ignoresRealTime || operation.invokedAt <= changedAt;
    return [{ operation, value: access.found, isEarly, isExplained, matchesFailedWrite: failed.has(put) }];
  });
}

/** A later read of the same value adds nothing, and wide transactions are full of them. */
const isRepeatedRead = (last: Access | undefined, { invokedAt }: Operation, value: Json): boolean =>
  last !== undefined && 'found' in last && last.found === value && last.operation.invokedAt <= invokedAt;

/** Lists each key's reads and writes in order of completion. Empty if the time ran out. */
function collectAccessesByKey(
  operations: readonly Operation[],
  model: AnyModel,
  deadlineMs: number,
): Map<string | null, Access[]> {
  const accesses = new Map<string | null, Access[]>();
  const seenElements = new Map<string | null, Set<Value>>();
  for (const operation of splitIntoKeyReads(operations).toSorted(
    (a, b) => (a.completedAt ?? 0) - (b.completedAt ?? 0),
  )) {
    if (performance.now() > deadlineMs) return new Map();
    const { f, outcome, value, result } = operation;
    const addRead = (key: string | null, item: Json): void => {
      if (outcome === 'ok' && !(f === 'txn' && isRepeatedRead(accesses.get(key)?.at(-1), operation, item)))
        accesses.getOrInsert(key, []).push({ operation, found: item });
    };
    const addWrite = (key: string | null, item: Json | typeof ANY_VALUE) =>
      accesses.getOrInsert(key, []).push({ operation, put: item });
    const role = isSetWrite(operation) ? 'puts' : (model.functions?.[f] ?? operationTraitsOf(operation).role);
    const { key } = operation;
    if (f === 'txn') {
      const written = new Set<string>();
      for (const { f: stepName, key: stepKey, value: item } of parseKeyedSteps(result ?? value))
        if (stepName !== 'r' && stepName !== 'read' && stepName !== 'get') {
          addWrite(stepKey, /^(?:w|write|put)$/.test(stepName) ? item : ANY_VALUE);
          written.add(stepKey);
        } else if (!written.has(stepKey)) addRead(stepKey, item);
    } else if (isWatch(operation)) {
      for (const [eventKey, item] of listReads(operation)) if (item !== null) addRead(eventKey, item);
    } else if (f === 'cas') {
      if (!Array.isArray(value) || outcome === 'fail' || result === false) continue;
      addRead(key, value[0] as Json);
      addWrite(key, value[1] as Json);
    } else if (model.traits.holds === 'set' && role === 'reads' && outcome === 'ok') {
      // Every read repeats the whole set, so keep only the new elements. Nil stands for the read itself, which may be
      // empty.
      const seen = seenElements.getOrInsertComputed(key, () => new Set());
      for (const item of [null, result].flat()) {
        if (!seen.has(toMapKey(item))) addRead(key, item);
        seen.add(toMapKey(item));
      }
    } else if (role === 'reads' || role === 'takes') addRead(key, result);
    else if (model.traits.holds === 'count' || f === 'append') addWrite(key, ANY_VALUE);
    else if (role === 'puts' || f === 'delete') addWrite(key, f === 'delete' ? null : value);
  }
  return accesses;
}
