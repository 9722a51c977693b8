/** The writes and deletes behind a feed. Those of one transaction may share a revision, and no others. */

import { stepNameOf } from '../../../history/declarations/questions.ts';
import { isWatch, writtenRevisionOf } from '../../../history/declarations/watches.ts';
import { groupByKey } from '../../../history/lists.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { reasonFor } from '../../../history/reasons/reason.ts';
import { createOperationError, type InterpretedAnswers, shortJson } from '../history-model.ts';
import { isInitialWrite } from '../initial-values.ts';

/** A write or a delete. A step of a transaction has the transaction's index, times and result. */
export interface Change extends Operation {
  /** Shared by the changes of one transaction that were recorded as separate calls. Others have none. */
  readonly transaction?: number;
}

const STEPS: { readonly [name: string]: string } = { w: 'write', write: 'write', put: 'write', delete: 'delete' };
const STEPS_FORM = 'a list of ["write", key, value] and ["delete", key], each with another key';

export const areOneTransaction = (a: Change, b: Change): boolean =>
  (a.transaction ?? a.index) === (b.transaction ?? b.index);

/** Null unless the change was acknowledged with a revision. */
export const revisionOf = ({ outcome, result }: Change): number | null =>
  outcome === 'ok' ? writtenRevisionOf(result) : null;

/** Throws ModelError. */
export function listChanges(operations: readonly Operation[]): Change[] {
  const loadedAt = operations[0]?.invokedAt ?? 0;
  return operations.flatMap((operation): Change | Change[] => {
    // Nothing is known about the order in which the initial values were stored.
    if (isInitialWrite(operation)) return { ...operation, transaction: -1, invokedAt: loadedAt };
    return isWatch(operation) ? [] : operation.f === 'txn' ? listSteps(operation) : operation;
  });
}

function listSteps(transaction: Operation): Change[] {
  const { value } = transaction;
  const refuse = () => createOperationError(transaction, `has the value ${shortJson(value)}`, STEPS_FORM);
  if (!Array.isArray(value)) throw refuse();
  const steps = value.map((step: Json): Change => {
    const [, key, written = null] = Array.isArray(step) ? step : [];
    const isKnown = Array.isArray(step) && Object.hasOwn(STEPS, stepNameOf(step));
    if (!isKnown || (typeof key !== 'string' && typeof key !== 'number')) throw refuse();
    return { ...transaction, f: STEPS[stepNameOf(step)] as string, key: String(key), value: written };
  });
  if (new Set(steps.map(({ key }) => key)).size < steps.length) throw refuse();
  return steps;
}

export const JOINED_NOTE = 'changes with the same start and end were taken as one transaction';

export const isJoined = (change: Change): boolean => change.transaction !== undefined && !isInitialWrite(change);

/**
 * A test that knows only writes and deletes records a transaction as several of them, with the same start and end.
 * Null if the history has none.
 */
export function joinSimultaneousChanges(operations: readonly Operation[]): InterpretedAnswers | null {
  const calls = operations.filter(({ f }) => f === 'write' || f === 'delete');
  if (new Set(calls.map(({ invokedAt }) => invokedAt)).size === calls.length) return null;
  const groups = Map.groupBy(calls, ({ invokedAt, completedAt, outcome }) => `${invokedAt} ${completedAt} ${outcome}`);
  const transactions = [...groups.values()].flatMap(splitIntoTransactions);
  if (transactions.length === 0) return null;
  const firstOf = new Map(transactions.flatMap((steps) => steps.map((call) => [call, steps[0]?.index])));
  return {
    operations: operations.map((call): Change => {
      const transaction = firstOf.get(call);
      return transaction === undefined ? call : { ...call, transaction };
    }),
    assumed: [reasonFor(JOINED_NOTE)],
    unclear: new Set(),
  };
}

/** A coarse clock also gives separate calls the same times. A transaction has each key once, and one revision. */
function splitIntoTransactions(simultaneous: readonly Operation[]): Operation[][] {
  if (simultaneous.length < 2) return [];
  const revisions = new Set(simultaneous.flatMap((call) => revisionOf(call) ?? []));
  const candidates = revisions.size > 1 ? [...Map.groupBy(simultaneous, revisionOf).values()] : [simultaneous];
  return candidates
    .map((calls) => [...groupByKey(calls).values()].filter(({ length }) => length === 1).flat())
    .filter(({ length }) => length > 1);
}
