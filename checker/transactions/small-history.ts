/**
 * Shrinks a history of transactions to a small one that shows the same anomaly as an example from the isolation
 * checker. Each candidate is judged again to confirm that it does.
 */

import type { Json, Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { listRelevantSteps, stepsOf, transactionsOf } from '../explain/describe-isolation.ts';
import type { Anomaly } from '../isolation/src/index.ts';
import { stripColon } from '../models/history-model.ts';
import type { Verdict } from '../verdict.ts';
import { judgeTransactions } from './transactions.ts';

/**
 * Returns the first extract that shows the anomaly, or null. Tries only the steps (Elle's micro-operations) that the
 * example cites, then their whole transactions, and then adds the writers of the values read.
 */
export const extractSmallHistory = (
  example: Anomaly,
  operations: readonly Operation[],
  { model, isolation }: Pick<Verdict, 'model' | 'isolation'>,
): readonly Operation[] | null => {
  const operationAt = (index: number): Operation | undefined => operations[index];
  const { circle: cycle } = example;
  const versionOrderReads = cycle.flatMap(({ proof }) => (proof === undefined ? [] : [proof]));
  const relevantSteps = new Set([
    ...listRelevantSteps(example, operationAt).map(([transaction, step]) => `${transaction} ${step}`),
    ...versionOrderReads.map(({ transaction, step }) => `${transaction} ${step}`),
  ]);
  const involved = new Set([...transactionsOf(example), ...versionOrderReads.map(({ transaction }) => transaction)]);
  const core = [...involved].sort((a, b) => a - b).flatMap((index) => operationAt(index) ?? []);
  const withWriters = (): readonly Operation[] => {
    const readSteps = core.flatMap((operation) => stepsOf(operation).filter(isRead));
    const isWriter = (operation: Operation): boolean =>
      involved.has(operation.index) ||
      stepsOf(operation).some((step) => !isRead(step) && readSteps.some((readStep) => observesWrite(readStep, step)));
    return operations.filter(isWriter);
  };
  const attempts: readonly (() => readonly Operation[])[] = [
    () => projectHistory(core, example, (index, step) => relevantSteps.has(`${index} ${step}`)),
    () => projectHistory(core, example, () => true),
    () => projectHistory(withWriters(), example, () => true),
  ];
  for (const attempt of attempts) {
    const small = attempt();
    const verdict = judgeTransactions(small, { model, ...(isolation && { expect: isolation.expected }) });
    // A small history repeats fewer values, so "no-order" may turn into a more specific anomaly. Accept any violation.
    const showsAnomaly =
      example.name === 'no-order'
        ? verdict.outcome === 'violation'
        : verdict.isolation?.anomalies.some(({ name }) => name === example.name);
    if (showsAnomaly) return small;
  }
  return null;
};

/** Reduces these transactions to the kept steps, as if no other step or transaction had run. */
const projectHistory = (
  operations: readonly Operation[],
  { value: unwritten }: Anomaly,
  isKept: (index: number, step: number) => boolean,
): readonly Operation[] => {
  const kept = operations.map((operation) => stepsOf(operation).filter((_, step) => isKept(operation.index, step)));
  const writes = kept.flat().filter((step) => !isRead(step));
  // Reads keep only the values that a kept step wrote, and the value that the anomaly itself is about.
  const isValueKept = (key: Json, value: Json): boolean =>
    value === unwritten || writes.some((step) => observesWrite(['r', key, value], step));
  return operations.map((operation, index) => {
    const steps = (kept[index] ?? []).map((step): readonly Json[] => {
      const [f = null, key = null, valueRead = null] = step;
      if (!isRead(step)) return step;
      if (Array.isArray(valueRead)) return [f, key, valueRead.filter((element) => isValueKept(key, element as Json))];
      return [f, key, isValueKept(key, valueRead) ? valueRead : null];
    });
    const request = steps.map((step) => (isRead(step) ? [step[0] ?? null, step[1] ?? null, null] : step));
    return { ...operation, index, value: request as Json, result: operation.outcome === 'ok' ? (steps as Json) : null };
  });
};

const isRead = ([f]: readonly Json[]): boolean => stripColon(String(f)) === 'r';

const observesWrite = (
  [, key = null, valueRead = null]: readonly Json[],
  [, writtenKey = null, written = null]: readonly Json[],
): boolean =>
  sameJson(key, writtenKey) &&
  (Array.isArray(valueRead)
    ? valueRead.some((element) => sameJson(element as Json, written))
    : sameJson(valueRead, written));
