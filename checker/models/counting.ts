/** Counters and locks as Jepsen and Knossos record them. */

import Big from 'big.js';
import type { Json, Operation } from '../../history/operation.ts';
import { COUNTER, LOCK } from '../../history/operation-names.ts';
import { because, buildVerdictReasons, type Reason, reasonsOf } from '../../history/reasons/reason.ts';
import { counterAnomaly, recounted } from '../explain/counters.ts';
import { lockAnomaly } from '../explain/locks.ts';
import { checkParts } from '../porcupine-ts/src/check.ts';
import { counter } from '../porcupine-ts/src/models/counter.ts';
import { mutex, semaphore } from '../porcupine-ts/src/models/locks.ts';
import type { Verdict } from '../verdict.ts';
import { answersOf } from './collections.ts';
import { decimalOf, isFine, placesOf, withoutRoundingError } from './decimals.ts';
import {
  anyForm,
  eventually,
  type HistoryModel,
  type Meaning,
  ModelError,
  perKey,
  shortJson,
  wrongOperation,
} from './history-model.ts';
import { numberReturnedBy, type Totals, totalAfter, totalsIn } from './totals.ts';
import { ORDERED } from './traits.ts';

export const counterModel: HistoryModel = {
  name: 'counter',
  summary: 'a counter with adds and reads',
  conventions: 'add n, inc n, dec n (n defaults to 1), read → n, add-and-get n → n',
  traits: { ...ORDERED, holds: 'count', readBack: 'sum' },
  expectedForm({ f, result }) {
    if (f !== 'read' && f !== 'add-and-get') return null;
    if (typeof result === 'number' || (f === 'read' && result === null)) return null;
    return isLong(result) ? 'a number, but this has too many digits; --model pn-counter is exact' : 'a number';
  },
  otherReadings: [eventually('pn-counter')],
  explainers: { byRecounting: recounted, ofCore: counterAnomaly },
  functions: COUNTER,
  takes: ['initial', 'nilReads'],
  recognises: (operations) =>
    answersOf(operations).every((answer) => answer === null || typeof answer === 'number' || isLong(answer)) &&
    operations.every(({ f, value }) => f !== 'add' || typeof value === 'number' || isLong(value)),
  fittedTo: withTotals,
  refuse: refuseInexact,
  initial: 0,
  byKey: true,
  checked(initial) {
    if (typeof initial !== 'number')
      throw new ModelError(`a counter can't hold ${shortJson(initial)} at first; expected a number`);
    return perKey(counter({ initial }));
  },
  meaning(operation): Meaning {
    const { f, key, result, outcome } = operation;
    const told = f === 'read' || f === 'add-and-get';
    // A counter may not exist before its first add, so treat null as 0.
    const found = f === 'read' ? (result ?? 0) : result;
    const output = outcome !== 'ok' ? undefined : told ? withoutRoundingError(found as number) : null;
    if (f === 'read') return { input: { f, key }, output };
    const amount = f === 'dec' ? -amountOf(operation, 1) : amountOf(operation, f === 'inc' ? 1 : null);
    return { input: { f: f === 'add-and-get' ? f : 'add', key, amount }, output };
  },
};

const TRIED = { operationsMax: 2000, stepsMax: 20_000 };

const noting =
  (outcome: Verdict['outcome'], note: Reason) =>
  (verdict: Verdict): Verdict =>
    verdict.outcome === outcome ? { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), note]) } : verdict;

/** An increment that returns the total is judged as an add-and-get. */
function withTotals(operations: readonly Operation[]): HistoryModel {
  const totals = totalsIn(operations, (guess) => passesWith(guess, operations));
  if (totals === 'none') return counterModel;
  if (totals === 'other numbers') return { ...counterModel, reconsider: noting('pass', because('totals-unjudged')) };
  return {
    ...counterModel,
    reconsider: noting('violation', because('totals-assumed', { totals })),
    meaning: (operation) => meaningWith(totals, operation),
  };
}

function meaningWith(totals: Totals, operation: Operation): Meaning {
  const plain = counterModel.meaning(operation);
  if (numberReturnedBy(operation) === undefined) return plain;
  const input = { ...(plain.input as object), f: 'add-and-get' };
  return { input, output: withoutRoundingError(totalAfter(operation, totals)) };
}

/** Only chooses a meaning, so it takes just the well-formed operations. The verdict comes from the usual check. */
function passesWith(totals: Totals, operations: readonly Operation[]): boolean {
  if (operations.length > TRIED.operationsMax) return false;
  const calls = operations.flatMap((one) => {
    const { index: id, f, value, outcome, invokedAt: call, completedAt } = one;
    const hasAmount = typeof value === 'number' || (value === null && (f === 'inc' || f === 'dec'));
    if (f === 'read' ? outcome !== 'ok' : outcome === 'fail' || !hasAmount) return [];
    if (outcome === 'ok' && counterModel.expectedForm(one) !== null) return [];
    return { id, process: id, call, return: outcome === 'ok' ? completedAt : null, ...meaningWith(totals, one) };
  });
  return checkParts(counterModel.checked(0), calls, { stepsMax: TRIED.stepsMax }).result.outcome === 'pass';
}

/** A number that the readers keep as text, because a double cannot hold it. */
const isLong = (value: Json): boolean => typeof value === 'string' && /[MN]$/.test(value) && decimalOf(value) !== null;

/** The search adds doubles, so it must not judge sums that these would round. */
function refuseInexact(operations: readonly Operation[]): void {
  const refuse = ({ index }: Operation): never => {
    throw new ModelError(
      'these amounts have too many digits for the model counter to add them exactly; --model pn-counter is exact, but judges only final reads',
      index,
    );
  };
  const sums = new Map<string | null, { size: number; places: number }>();
  let hasFine = false;
  for (const operation of operations) {
    const { key, value, result, outcome } = operation;
    if (outcome === 'fail') continue;
    if (isLong(value) || isLong(result)) refuse(operation);
    if (typeof value !== 'number' || !Number.isFinite(value)) continue;
    const sum = sums.get(key) ?? { size: 0, places: 0 };
    sums.set(key, sum);
    sum.size += Math.abs(value);
    if (!Number.isInteger(value)) {
      const amount = new Big(value);
      sum.places = Math.max(sum.places, placesOf(amount));
      hasFine ||= isFine(amount);
    }
    if (sum.size > (sum.places === 0 ? Number.MAX_SAFE_INTEGER : 10 ** (15 - sum.places))) refuse(operation);
  }
  const rounded =
    hasFine && operations.find(({ result }) => typeof result === 'number' && withoutRoundingError(result) !== result);
  if (rounded) refuse(rounded);
}

function amountOf(operation: Operation, otherwise: number | null): number {
  const amount = operation.value ?? otherwise;
  if (typeof amount === 'number') return amount;
  throw wrongOperation(operation, `has the value ${shortJson(operation.value)}`, 'the number to add');
}

const lockMeaning = (operation: Operation): Meaning => {
  const { f, key, process, value, result, outcome } = operation;
  const owner = value ?? process;
  if (typeof owner !== 'number' && typeof owner !== 'string')
    throw wrongOperation(operation, `has the value ${shortJson(value)}`, 'the name of an owner, or none');
  return { input: { f, key, owner }, output: outcome === 'ok' ? result !== false : undefined };
};

export const mutexModel: HistoryModel = {
  name: 'mutex',
  summary: 'a lock that only its owner can release; not reentrant',
  conventions: 'acquire, release; both return false if refused. The value names the owner (default: the process)',
  traits: { ...ORDERED, holds: 'other', readBack: null, finalReads: 'none' },
  expectedForm: anyForm,
  explainers: { ofCore: lockAnomaly },
  functions: LOCK,
  initial: null,
  byKey: true,
  checked: () => perKey(mutex()),
  meaning: lockMeaning,
};

export const semaphoreModel: HistoryModel = {
  name: 'semaphore',
  summary: 'a lock with several permits; --initial sets how many',
  conventions:
    'acquire, release; both return false if refused. Each moves one permit, so the value must be a name, 1 or empty',
  traits: { ...ORDERED, holds: 'other', readBack: null, finalReads: 'none' },
  expectedForm: anyForm,
  explainers: { ofCore: lockAnomaly },
  takes: ['initial'],
  functions: LOCK,
  initial: null,
  byKey: true,
  checked(initial) {
    if (typeof initial !== 'number' || !Number.isSafeInteger(initial) || initial < 1)
      throw new ModelError('the model semaphore needs its number of permits as the initial value (--initial 3)');
    return perKey(semaphore({ permits: initial }));
  },
  meaning(operation) {
    const { f, key, value, result, outcome } = operation;
    // A number might be a count of permits. Reject it, because the model would treat it as one permit.
    if (value !== null && value !== 1 && typeof value !== 'string')
      throw wrongOperation(
        operation,
        `has the value ${shortJson(value)}`,
        'none, 1 or a name: the model semaphore takes and gives back one permit at a time',
      );
    return { input: { f, key }, output: outcome === 'ok' ? result !== false : undefined };
  },
};
