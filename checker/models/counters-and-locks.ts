/**
 * The models of linearizable counters, mutexes and semaphores. Each translates operations, as Jepsen and Knossos record
 * them, for a state machine of porcupine-ts. history-model.ts describes the fields, and registry.ts lists the models.
 */

import Big from 'big.js';
import type { Json, Operation } from '../../history/operation.ts';
import { COUNTER, LOCK } from '../../history/operation-names.ts';
import { because, buildVerdictReasons, type Reason, reasonsOf } from '../../history/reasons/reason.ts';
import { classifyCounterCore, confirmByRecounting } from '../explain/counters.ts';
import { classifyLockCore } from '../explain/locks.ts';
import { counter } from '../porcupine-ts/src/models/counter.ts';
import { mutex, semaphore } from '../porcupine-ts/src/models/locks.ts';
import type { Verdict } from '../verdict.ts';
import { readResultsOf } from './collections.ts';
import { countDecimalPlaces, isHighPrecision, parseDecimal, withoutRoundingError } from './decimals.ts';
import {
  acceptAnyForm,
  createOperationError,
  type HistoryModel,
  ModelError,
  partitionByKey,
  shortJson,
  type TranslatedOperation,
} from './history-model.ts';
import { ANSWER, ARGUMENT, ARGUMENT_AND_ANSWER, ARGUMENT_AND_FLAG } from './judged-parts.ts';
import { ownerOf } from './lock-owner.ts';
import { guessIncrementResults, type IncrementResultKind, numberReturnedBy, totalAfter } from './totals.ts';
import { TOTAL_ORDER_TRAITS } from './traits.ts';
import { tryMeaning } from './try-meaning.ts';

/** `specialiseCounter` judges the numbers that increments return, or says that it did not. */
const INCREMENT = { argument: true, answer: (operation: Operation) => numberReturnedBy(operation) !== undefined };

export const counterModel: HistoryModel = {
  name: 'counter',
  summary: 'a counter with adds and reads',
  conventions: 'add n, inc n, dec n (n defaults to 1), read → n, add-and-get n → n',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'count', readBack: 'sum' },
  reads: { add: ARGUMENT, inc: INCREMENT, dec: INCREMENT, 'add-and-get': ARGUMENT_AND_ANSWER, read: ANSWER },
  expectedForm({ f, result }) {
    if (f !== 'read' && f !== 'add-and-get') return null;
    if (typeof result === 'number' || (f === 'read' && result === null)) return null;
    return isBigNumber(result) ? 'a number, but this has too many digits; --model pn-counter is exact' : 'a number';
  },
  weakerModels: 'if only reads after the last change need be right, and the run has some, pass --model pn-counter',
  explainers: { byRecounting: confirmByRecounting, classifyCore: classifyCounterCore },
  functions: COUNTER,
  acceptedOptions: ['initial', 'nilReads'],
  recognises: (operations) =>
    readResultsOf(operations).every((answer) => answer === null || typeof answer === 'number' || isBigNumber(answer)) &&
    operations.every(({ f, value }) => f !== 'add' || typeof value === 'number' || isBigNumber(value)),
  specialiseFor: specialiseCounter,
  validateHistory: requireExactSums,
  initial: 0,
  byKey: true,
  createStateMachine(initial) {
    if (typeof initial !== 'number')
      throw new ModelError(`a counter can't hold ${shortJson(initial)} at first; expected a number`);
    return partitionByKey(counter({ initial }));
  },
  translate(operation): TranslatedOperation {
    const { f, key, result, outcome } = operation;
    const returnsCount = f === 'read' || f === 'add-and-get';
    // A counter may not exist before its first add, so treat null as 0.
    const count = f === 'read' ? (result ?? 0) : result;
    const output = outcome !== 'ok' ? undefined : returnsCount ? withoutRoundingError(count as number) : null;
    if (f === 'read') return { input: { f, key }, output };
    const amount = f === 'dec' ? -amountOf(operation, 1) : amountOf(operation, f === 'inc' ? 1 : null);
    return { input: { f: f === 'add-and-get' ? f : 'add', key, amount }, output };
  },
};

const addNoteOnOutcome =
  (outcome: Verdict['outcome'], note: Reason) =>
  (verdict: Verdict): Verdict =>
    verdict.outcome === outcome ? { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), note]) } : verdict;

/**
 * Guesses what this history's increments return (see totals.ts). If it is the new or the previous total, they are
 * judged as add-and-get.
 */
function specialiseCounter(operations: readonly Operation[]): HistoryModel {
  const totals = guessIncrementResults(operations, (guess) => passesWithTotals(guess, operations));
  if (totals === 'none') return counterModel;
  if (totals === 'other numbers')
    return { ...counterModel, reviseVerdict: addNoteOnOutcome('pass', because('totals-unjudged')) };
  return {
    ...counterModel,
    reviseVerdict: addNoteOnOutcome('violation', because('totals-assumed', { totals })),
    translate: (operation) => translateWithTotals(totals, operation),
  };
}

function translateWithTotals(totals: IncrementResultKind, operation: Operation): TranslatedOperation {
  const plain = counterModel.translate(operation);
  if (numberReturnedBy(operation) === undefined) return plain;
  const input = { ...(plain.input as object), f: 'add-and-get' };
  return { input, output: withoutRoundingError(totalAfter(operation, totals)) };
}

/** Whether a brief search passes the history under this guess. It skips malformed operations. */
function passesWithTotals(totals: IncrementResultKind, operations: readonly Operation[]): boolean {
  const wellFormed = operations.filter((operation) => {
    const { f, value, outcome } = operation;
    const hasAmount = typeof value === 'number' || (value === null && (f === 'inc' || f === 'dec'));
    return (f === 'read' || hasAmount) && (outcome !== 'ok' || counterModel.expectedForm(operation) === null);
  });
  const translate = (operation: Operation) => translateWithTotals(totals, operation);
  return tryMeaning({ ...counterModel, translate }, 0, wellFormed) === 'pass';
}

/** Whether this is a number too precise for a double, which the parsers keep as a string with EDN's suffix M or N. */
const isBigNumber = (value: Json): boolean =>
  typeof value === 'string' && /[MN]$/.test(value) && parseDecimal(value) !== null;

/**
 * The search adds doubles, so this throws ModelError if a key's amounts could add up to a sum that a double would
 * round.
 */
function requireExactSums(operations: readonly Operation[]): void {
  const throwInexact = ({ index }: Operation): never => {
    throw new ModelError(
      'these amounts have too many digits for the model counter to add them exactly; --model pn-counter is exact, but judges only final reads',
      index,
    );
  };
  const sums = new Map<string | null, { size: number; places: number }>();
  let hasTinyDigits = false;
  for (const operation of operations) {
    const { key, value, result, outcome } = operation;
    if (outcome === 'fail') continue;
    if (isBigNumber(value) || isBigNumber(result)) throwInexact(operation);
    if (typeof value !== 'number' || !Number.isFinite(value)) continue;
    const sum = sums.get(key) ?? { size: 0, places: 0 };
    sums.set(key, sum);
    sum.size += Math.abs(value);
    if (!Number.isInteger(value)) {
      const amount = new Big(value);
      sum.places = Math.max(sum.places, countDecimalPlaces(amount));
      hasTinyDigits ||= isHighPrecision(amount);
    }
    // A double holds 15 significant decimal digits exactly.
    if (sum.size > (sum.places === 0 ? Number.MAX_SAFE_INTEGER : 10 ** (15 - sum.places))) throwInexact(operation);
  }
  // With such fine amounts, digits of a result that look like rounding error may be real.
  const rounded =
    hasTinyDigits &&
    operations.find(({ result }) => typeof result === 'number' && withoutRoundingError(result) !== result);
  if (rounded) throwInexact(rounded);
}

function amountOf(operation: Operation, defaultAmount: number | null): number {
  const amount = operation.value ?? defaultAmount;
  if (typeof amount === 'number') return amount;
  throw createOperationError(operation, `has the value ${shortJson(operation.value)}`, 'the number to add');
}

const translateLockOperation = (operation: Operation): TranslatedOperation => {
  const { f, key, result, outcome } = operation;
  return { input: { f, key, owner: ownerOf(operation) }, output: outcome === 'ok' ? result !== false : undefined };
};

export const mutexModel: HistoryModel = {
  name: 'mutex',
  summary: 'a lock that only its owner can release; not reentrant',
  conventions: 'acquire, release; both return false if refused. The value names the owner (default: the process)',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: null, finalReads: 'none' },
  reads: { acquire: ARGUMENT_AND_FLAG, release: ARGUMENT_AND_FLAG },
  expectedForm: acceptAnyForm,
  explainers: { classifyCore: classifyLockCore },
  functions: LOCK,
  initial: null,
  byKey: true,
  createStateMachine: () => partitionByKey(mutex()),
  translate: translateLockOperation,
};

export const semaphoreModel: HistoryModel = {
  name: 'semaphore',
  summary: 'a lock with several permits; --initial sets how many',
  conventions:
    'acquire, release; both return false if refused. Each moves one permit, so the value must be a name, 1 or empty',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: null, finalReads: 'none' },
  reads: { acquire: ARGUMENT_AND_FLAG, release: ARGUMENT_AND_FLAG },
  expectedForm: acceptAnyForm,
  explainers: { classifyCore: classifyLockCore },
  acceptedOptions: ['initial'],
  functions: LOCK,
  initial: null,
  byKey: true,
  createStateMachine(initial) {
    if (typeof initial !== 'number' || !Number.isSafeInteger(initial) || initial < 1)
      throw new ModelError('the model semaphore needs its number of permits as the initial value (--initial 3)');
    return partitionByKey(semaphore({ permits: initial }));
  },
  translate(operation) {
    const { f, key, value, result, outcome } = operation;
    // A number might be a count of permits. Reject it, because the model would treat it as one permit.
    if (value !== null && value !== 1 && typeof value !== 'string')
      throw createOperationError(
        operation,
        `has the value ${shortJson(value)}`,
        'none, 1 or a name: the model semaphore takes and gives back one permit at a time',
      );
    return { input: { f, key }, output: outcome === 'ok' ? result !== false : undefined };
  },
};
