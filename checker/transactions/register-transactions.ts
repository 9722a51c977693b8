/**
 * Classifies an anomaly in register transactions that write the same value more than once. For these, the isolation
 * checker may only report "no-order", with a core: a few transactions that have no legal order. This converts the
 * history for explain/transactions.ts, which looks for a known pattern in the core.
 */

import { isRecord, type Json, type Operation } from '../../history/operation.ts';
import { stepsOf } from '../explain/describe-isolation.ts';
import type { CheckedCall, RejectedPartition } from '../explain/detection.ts';
import { ANOMALY_KINDS } from '../explain/kinds.ts';
import { classifyTransactionCore } from '../explain/transactions.ts';
import type { Anomaly } from '../verdict.ts';
import { isRead, type MicroOperation, stepKey } from './steps.ts';

/**
 * If the anomaly can be classified, sets its kind (`shape`) and the values for its message (`facts`), and adds the
 * operations that the message mentions to its core.
 */
export const classifyRegisterAnomaly = (anomaly: Anomaly, operations: readonly Operation[], initial: Json): Anomaly => {
  const calls = operations.filter(({ outcome }) => outcome !== 'fail').map(toCall);
  const part: RejectedPartition = {
    ...(isRecord(initial) ? { initial: null, initialByKey: mapInitialValues(initial, operations) } : { initial }),
    calls,
    recorded: operations,
    // No read counts as a final read.
    finalFrom: Infinity,
    isOutOfTime: () => false,
  };
  const inCore = addUniqueWriters(anomaly.core, operations);
  const match = classifyTransactionCore(
    part,
    calls.filter(({ id }) => inCore.has(id)),
  );
  const keys = new Set(
    anomaly.core.flatMap((index) => {
      const operation = operations[index];
      return operation === undefined ? [] : stepsOf(operation).map((step) => stepKey(operation, step));
    }),
  );
  const key = [...keys].sort().join(', ');
  if (match === null) return { ...anomaly, key };
  // A kind's roles are the names of the facts that hold an operation's index.
  const mentioned = ANOMALY_KINDS[match.kind].roles.flatMap((role) => match.facts[role] ?? []);
  return {
    ...anomaly,
    key,
    shape: match.kind,
    core: [...new Set([...inCore, ...mentioned])].sort((a, b) => a - b),
    culprit: match.answer,
    at: operations[match.answer]?.completedAt ?? anomaly.at,
    facts: { ...anomaly.facts, ...match.facts },
  };
};

/** The initial values under the names that `stepKey` gives their keys. */
const mapInitialValues = (
  initial: Readonly<Record<string, Json>>,
  operations: readonly Operation[],
): Map<string, Json> => {
  const given = new Map(Object.entries(initial));
  const values = new Map<string, Json>();
  for (const operation of operations)
    for (const step of stepsOf(operation)) values.set(stepKey(operation, step), given.get(String(step[1])) ?? null);
  return values;
};

/**
 * Adds the writer of each value that the core read, if only one writer is possible. The anomaly's description may need
 * it.
 */
const addUniqueWriters = (core: readonly number[], operations: readonly Operation[]): ReadonlySet<number> => {
  const versionIdOf = (operation: Operation, step: MicroOperation): string =>
    JSON.stringify([stepKey(operation, step), step[2]]);
  const writers = new Map<string, number[]>();
  for (const operation of operations)
    for (const step of stepsOf(operation))
      if (!isRead(step) && operation.outcome !== 'fail') {
        const versionId = versionIdOf(operation, step);
        writers.getOrInsert(versionId, []).push(operation.index);
      }
  const versionsRead = core.flatMap((index) => {
    const operation = operations[index];
    return operation === undefined
      ? []
      : stepsOf(operation)
          .filter(isRead)
          .map((step) => versionIdOf(operation, step));
  });
  const uniqueWriters = versionsRead.flatMap((versionId) => {
    const [writer, another] = writers.get(versionId) ?? [];
    return writer === undefined || another !== undefined ? [] : [writer];
  });
  return new Set([...core, ...uniqueWriters]);
};

const toCall = (operation: Operation): CheckedCall => {
  const { index, process, outcome, invokedAt, completedAt } = operation;
  const steps = stepsOf(operation).map((step) => {
    const key = stepKey(operation, step);
    return isRead(step) ? { f: 'read', key } : { f: 'write', key, value: step[2] ?? null };
  });
  return {
    id: index,
    process,
    input: { f: 'txn', steps },
    output: outcome === 'ok' ? stepsOf(operation).map(([, , value = null]) => value) : undefined,
    call: invokedAt,
    return: outcome === 'info' ? null : completedAt,
  };
};
