/** Extracts the transactions of an example into a small history that shows the same anomaly. */

import type { Json, Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { stepsOf, stepsThatMatter, transactionsOf } from '../explain/isolation-words.ts';
import type { Anomaly } from '../isolation/src/index.ts';
import { plainName } from '../models/history-model.ts';
import type { Verdict } from '../verdict.ts';
import { judgeTransactions } from './transactions.ts';

/**
 * Returns the first extract that shows the anomaly, or null. Tries the relevant steps, then whole transactions, then
 * adds writers.
 */
export const smallHistory = (
  example: Anomaly,
  operations: readonly Operation[],
  { model, isolation }: Pick<Verdict, 'model' | 'isolation'>,
): readonly Operation[] | null => {
  const at = (index: number): Operation | undefined => operations[index];
  const proofs = example.circle.flatMap(({ proof }) => (proof === undefined ? [] : [proof]));
  const matter = new Set([
    ...stepsThatMatter(example, at).map(([transaction, step]) => `${transaction} ${step}`),
    ...proofs.map(({ transaction, step }) => `${transaction} ${step}`),
  ]);
  const involved = new Set([...transactionsOf(example), ...proofs.map(({ transaction }) => transaction)]);
  const core = [...involved].sort((a, b) => a - b).flatMap((index) => at(index) ?? []);
  const withWriters = (): readonly Operation[] => {
    const read = core.flatMap((operation) => stepsOf(operation).filter(isRead));
    const isWriter = (operation: Operation): boolean =>
      involved.has(operation.index) ||
      stepsOf(operation).some((step) => !isRead(step) && read.some((found) => hasFound(found, step)));
    return operations.filter(isWriter);
  };
  const attempts: readonly (() => readonly Operation[])[] = [
    () => alone(core, example, (index, step) => matter.has(`${index} ${step}`)),
    () => alone(core, example, () => true),
    () => alone(withWriters(), example, () => true),
  ];
  for (const attempt of attempts) {
    const small = attempt();
    const verdict = judgeTransactions(small, { model, ...(isolation && { expect: isolation.expected }) });
    // A small history repeats fewer values, so "no-order" may turn into a more specific anomaly. Accept any violation.
    const isSame =
      example.name === 'no-order'
        ? verdict.outcome === 'violation'
        : verdict.isolation?.anomalies.some(({ name }) => name === example.name);
    if (isSame) return small;
  }
  return null;
};

/** Reduces these transactions to the kept steps, as if no other step or transaction had run. */
const alone = (
  operations: readonly Operation[],
  { value: unwritten }: Anomaly,
  isKept: (index: number, step: number) => boolean,
): readonly Operation[] => {
  const kept = operations.map((operation) => stepsOf(operation).filter((_, step) => isKept(operation.index, step)));
  const writes = kept.flat().filter((step) => !isRead(step));
  const isThere = (key: Json, value: Json): boolean =>
    value === unwritten || writes.some((step) => hasFound(['r', key, value], step));
  return operations.map((operation, index) => {
    const steps = (kept[index] ?? []).map((step): readonly Json[] => {
      const [f = null, key = null, found = null] = step;
      if (!isRead(step)) return step;
      if (Array.isArray(found)) return [f, key, found.filter((element) => isThere(key, element as Json))];
      return [f, key, isThere(key, found) ? found : null];
    });
    const asked = steps.map((step) => (isRead(step) ? [step[0] ?? null, step[1] ?? null, null] : step));
    return { ...operation, index, value: asked as Json, result: operation.outcome === 'ok' ? (steps as Json) : null };
  });
};

const isRead = ([f]: readonly Json[]): boolean => plainName(String(f)) === 'r';

const hasFound = (
  [, key = null, found = null]: readonly Json[],
  [, of = null, written = null]: readonly Json[],
): boolean =>
  sameJson(key, of) &&
  (Array.isArray(found) ? found.some((element) => sameJson(element as Json, written)) : sameJson(found, written));
