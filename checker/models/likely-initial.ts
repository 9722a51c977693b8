/** Guesses what a store held before a history began, from the first reads that no write explains. */

import { pushToGroup } from '../../history/lists.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { identity } from '../explain/part.ts';
import type { JudgeOptions } from '../judge-options.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import { isRealTimeLevel } from '../transactions/lost-appends.ts';
import type { AnomalyShape, Verdict } from '../verdict.ts';
import { keyedSteps } from './first-values.ts';
import type { HistoryModel, NamedModel } from './history-model.ts';
import { isCollection, type ModelTraits } from './traits.ts';

/** The models that judge a whole history list no functions. */
type AnyModel = NamedModel & Partial<Pick<HistoryModel, 'functions' | 'initial'>>;

export interface Guess {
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
/** What a change of a counter, or an append to a text, may have left. */
const ANY = Symbol('any value');
const OF_UNWRITTEN_VALUES: readonly AnomalyShape[] = ['never-written', 'from-the-future', 'aborted-read'];

/**
 * Simplest first: one value for all keys, then one for each. Empty if the first reads suggest nothing but an empty
 * store.
 * @param until when to give up, by `performance.now()`
 */
export function likelyInitials(
  operations: readonly Operation[],
  model: AnyModel,
  { judging, keys, anomalies, isolation }: Verdict,
  { initialOfFormat, nilReads }: JudgeOptions,
  until = Number.POSITIVE_INFINITY,
): Guess[] {
  const { holds } = model.traits;
  if (!model.takes?.includes('initial') || holds === 'balances') return [];
  const hasElements = isCollection(model.traits);
  const empty = hasElements ? [] : (model.initial ?? null);
  const isTimeless = judging?.expect?.every((level) => level !== 'linearizable' && !isRealTimeLevel(level)) === true;
  const firsts = [...accessesByKey(operations, model, until)].map(([key, accesses]) => {
    const reads = readsOf(accesses, isTimeless).filter(({ value }) => value !== null || nilReads !== 'any');
    if (holds === 'count' && !reads.some(({ isEarly }) => isEarly)) return { key, ...firstCount(accesses) };
    return { key, ...(hasElements ? firstElements(reads, holds) : firstValue(reads, empty)) };
  });
  const failed = new Set([...keys, ...anomalies].map(({ key }) => key));
  const namesKeys = !hasElements && firsts.some(({ key }) => failed.has(key));
  // Judging transactions again is slow, and an initial value can't mend most of their anomalies.
  const mayHelp = isolation === undefined || anomalies.some(({ shape }) => OF_UNWRITTEN_VALUES.includes(shape));
  const guesses = (mayHelp ? [true, false] : [true]).map((isNeeded) => {
    const all = firsts.flatMap(({ key, needed, possible }) => {
      const value = isNeeded || (namesKeys && !failed.has(key)) ? needed : possible;
      return value === undefined ? [] : [[key, value] as const];
    });
    const values = all.filter(([, value]) => !sameJson(value, initialOfFormat ?? empty));
    const [key = null, one = null] = values[0] ?? [];
    const each = Object.fromEntries(all.filter(([, value]) => !sameJson(value, empty)));
    const isShared = values.length > 0 && all.every(([, value]) => sameJson(value, one));
    return {
      shared: isShared ? [{ initial: one, values, isNeeded }] : [],
      byKey: key === null ? [] : [{ initial: each, values, isNeeded }],
    };
  });
  const inOrder: Guess[] = [...guesses.flatMap(({ shared }) => shared), ...guesses.flatMap(({ byKey }) => byKey)];
  return inOrder.filter((guess) => guess === inOrder.find(({ initial }) => sameJson(initial, guess.initial)));
}

interface Read {
  readonly operation: Operation;
  readonly value: Json;
  /** Whether it may have found the initial value: no write was acknowledged before it began. */
  readonly isEarly: boolean;
  /** Whether a write that began in time may have stored the value. */
  readonly isExplained: boolean;
  /** A failed write's value is more likely a fault than an initial value. */
  readonly isOfFailed: boolean;
}

interface First {
  readonly needed: Json | undefined;
  readonly possible: Json | undefined;
}

function firstValue(reads: readonly Read[], empty: Json): First {
  const early = reads.filter(({ isEarly }) => isEarly);
  const unexplained = early.filter(({ isExplained, isOfFailed }) => !isExplained && !isOfFailed);
  // If first reads disagree, believe the one that found the store empty.
  const needed = unexplained.find(({ value }) => value === empty) ?? unexplained[0];
  const possible = needed ?? early[0] ?? reads.find(({ isExplained }) => !isExplained);
  return { needed: needed?.value, possible: possible?.value };
}

/** A counter's first read, less the changes that were acknowledged before its answer. */
function firstCount(accesses: readonly Access[]): First {
  let sum = 0;
  for (const { operation, ...access } of accesses) {
    const rest = 'found' in access ? Number(access.found) - sum : null;
    // A count that is too low is more likely a lost update.
    if (rest !== null) return { needed: undefined, possible: rest > 0 ? rest : undefined };
    if (operation.outcome === 'ok') sum += (operation.f === 'dec' ? -1 : 1) * Number(operation.value ?? 1);
  }
  return { needed: undefined, possible: undefined };
}

function firstElements(reads: readonly Read[], holds: ModelTraits['holds']): First {
  const elementsOf = (some: readonly Read[]): Json | undefined => {
    const left = some.filter(({ value, isExplained }) => value !== null && !isExplained);
    const elements = [...new Map(left.map(({ value }) => [identity(value), value])).values()];
    return elements.length > ELEMENTS_MAX ? undefined : holds === 'stack' ? elements.reverse() : elements;
  };
  // A set's first read shows all its leftovers. A queue's come out before anything else.
  const end = reads.findIndex(({ operation, value, isExplained }) =>
    holds === 'set' ? operation !== reads[0]?.operation : isExplained || value === null,
  );
  const first = (end < 0 ? reads : reads.slice(0, end)).filter(({ isOfFailed }) => !isOfFailed);
  return { needed: elementsOf(first), possible: elementsOf(reads) };
}

type Access = { readonly operation: Operation } & ({ readonly found: Json } | { readonly put: Json | typeof ANY });

/** One key's reads. @param isTimeless whether the promise lets a read ignore real time */
function readsOf(accesses: readonly Access[], isTimeless: boolean): Read[] {
  const putAt = new Map<Value | typeof ANY, number>();
  const failed = new Set<Value | typeof ANY>();
  let changedAt = Number.POSITIVE_INFINITY;
  for (const access of accesses) {
    if (!('put' in access)) continue;
    const { operation } = access;
    const put = access.put === ANY ? ANY : identity(access.put);
    if (operation.outcome === 'fail') failed.add(put);
    else putAt.set(put, Math.min(putAt.get(put) ?? operation.invokedAt, operation.invokedAt));
    if (operation.outcome === 'ok') changedAt = Math.min(changedAt, operation.completedAt ?? changedAt);
  }
  return accesses.flatMap((access): Read[] => {
    if (!('found' in access)) return [];
    const { operation } = access;
    const put = identity(access.found);
    const times = [putAt.get(put), putAt.get(ANY)];
    const isExplained = times.some((at) => at !== undefined && (isTimeless || at <= (operation.completedAt ?? at)));
    const isEarly = isTimeless || operation.invokedAt <= changedAt;
    return [{ operation, value: access.found, isEarly, isExplained, isOfFailed: failed.has(put) }];
  });
}

/** A later read of the same value adds nothing, and wide transactions are full of them. */
const repeats = (last: Access | undefined, { invokedAt }: Operation, value: Json): boolean =>
  last !== undefined && 'found' in last && last.found === value && last.operation.invokedAt <= invokedAt;

/** In the order of the answers. Empty if the time ran out. */
function accessesByKey(operations: readonly Operation[], model: AnyModel, until: number): Map<string | null, Access[]> {
  const accesses = new Map<string | null, Access[]>();
  const inSets = new Map<string | null, Set<Value>>();
  for (const operation of operations.toSorted((a, b) => (a.completedAt ?? 0) - (b.completedAt ?? 0))) {
    if (performance.now() > until) return new Map();
    const { f, outcome, value, result } = operation;
    const found = (key: string | null, one: Json): void => {
      if (outcome === 'ok' && !(f === 'txn' && repeats(accesses.get(key)?.at(-1), operation, one)))
        pushToGroup(accesses, key, { operation, found: one });
    };
    const put = (key: string | null, one: Json | typeof ANY): void =>
      pushToGroup(accesses, key, { operation, put: one });
    const role = model.functions?.[f];
    const { key } = operation;
    if (f === 'txn') {
      const written = new Set<string>();
      for (const [step, of, one] of keyedSteps(result ?? value))
        if (step !== 'r' && step !== 'read' && step !== 'get') {
          put(of, /^(?:w|write|put)$/.test(step) ? one : ANY);
          written.add(of);
        } else if (!written.has(of)) found(of, one);
    } else if (f === 'cas') {
      if (!Array.isArray(value) || outcome === 'fail' || result === false) continue;
      found(key, value[0] as Json);
      put(key, value[1] as Json);
    } else if (model.traits.holds === 'set' && role === 'reads' && outcome === 'ok') {
      // Every read repeats the whole set, so keep only the new elements. Nil stands for the read itself, which may be
      // empty.
      const seen = inSets.get(key) ?? new Set();
      inSets.set(key, seen);
      for (const one of [null, result].flat()) {
        if (!seen.has(identity(one))) found(key, one);
        seen.add(identity(one));
      }
    } else if (role === 'reads' || role === 'takes') found(key, result);
    else if (model.traits.holds === 'count' || f === 'append') put(key, ANY);
    else if (role === 'puts' || f === 'delete') put(key, f === 'delete' ? null : value);
  }
  return accesses;
}
