/** Classifies an anomaly in register transactions that write the same value more than once. */

import { pushToGroup } from '../../history/lists.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { stepsOf } from '../explain/isolation-words.ts';
import { KINDS } from '../explain/kinds.ts';
import type { Call, Part } from '../explain/part.ts';
import { transactionAnomaly } from '../explain/transactions.ts';
import type { Anomaly } from '../verdict.ts';
import { isRead, type Step, stepKey } from './steps.ts';

/** If the anomaly can be classified, adds its kind and the operations that its sentence mentions. */
export const namedAnomaly = (anomaly: Anomaly, operations: readonly Operation[], initial: Json): Anomaly => {
  const calls = operations.filter(({ outcome }) => outcome !== 'fail').map(callOf);
  const part: Part = {
    initial,
    calls,
    recorded: operations,
    finalFrom: Infinity,
    isOver: () => false,
  };
  const inCore = withWriters(anomaly.core, operations);
  const found = transactionAnomaly(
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
  if (found === null) return { ...anomaly, key };
  const roles = KINDS[found.kind].roles.map((role) => Number(found.facts[role]));
  return {
    ...anomaly,
    key,
    shape: found.kind,
    core: [...new Set([...inCore, ...roles])].sort((a, b) => a - b),
    culprit: found.answer,
    at: operations[found.answer]?.completedAt ?? anomaly.at,
    facts: { ...anomaly.facts, ...found.facts },
  };
};

/**
 * Adds the writer of each value that the core read, if only one writer is possible. The anomaly's description may need
 * it.
 */
const withWriters = (core: readonly number[], operations: readonly Operation[]): ReadonlySet<number> => {
  const textOf = (operation: Operation, step: Step): string => JSON.stringify([stepKey(operation, step), step[2]]);
  const writers = new Map<string, number[]>();
  for (const operation of operations)
    for (const step of stepsOf(operation))
      if (!isRead(step) && operation.outcome !== 'fail') {
        const text = textOf(operation, step);
        pushToGroup(writers, text, operation.index);
      }
  const found = core.flatMap((index) => {
    const operation = operations[index];
    return operation === undefined
      ? []
      : stepsOf(operation)
          .filter(isRead)
          .map((step) => textOf(operation, step));
  });
  const only = found.flatMap((text) => {
    const [writer, another] = writers.get(text) ?? [];
    return writer === undefined || another !== undefined ? [] : [writer];
  });
  return new Set([...core, ...only]);
};

const callOf = (operation: Operation): Call => {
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
