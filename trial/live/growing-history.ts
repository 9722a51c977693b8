/**
 * Checks a history key by key while it is still being recorded. A key retires, and is forgotten, once its full quota of
 * operations has completed. An operation in flight counts as indeterminate, so nothing that is recorded later can
 * excuse a violation found here.
 */

import { judge, judgeOrError } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { rangeOf } from '../../history/declarations/keys-and-values.ts';
import type { Operation } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import { groupOfKey } from '../../workload/rotating-keys.ts';

interface KeyHistory {
  readonly operations: Map<number, Operation>;
  /** How many completed operations it had when it was last judged. */
  judgedCount: number;
}

const KEY_TIME_LIMIT_MS = 2000;
/** Limits under which every machine comes to the same result. Only an explanation would need a time limit. */
const DETERMINISTIC_LIMITS = { onlyPass: true, stepsMax: 200_000, timeMs: Number.MAX_SAFE_INTEGER };
/** A key in use is judged again once it has grown by this factor, which keeps the total work linear. */
const GROWTH_FACTOR = 1.1;

/**
 * A message or an append that is missing so far may still be read. Only the whole record can show that it is lost, or
 * that no write fits a read.
 */
function isAbsence({ shape, facts }: Anomaly, key: string | null): boolean {
  return shape === 'skipped-message' || shape === 'no-write-fits' || (key === null && facts.missing !== undefined);
}

/** Keys of one group are judged together. A range that leaves its group may touch any key, which null stands for. */
function findPart(operation: Operation): string | null {
  const { key } = operation;
  const range = rangeOf(operation);
  const group = key && groupOfKey(key);
  if (range === null) return group;
  return group !== key && range.to !== null && range.to !== group && groupOfKey(range.to) === group ? group : null;
}

export class GrowingHistory {
  readonly #judgeOptions: JudgeOptions;
  readonly #operationsPerKey: number;
  readonly #keys = new Map<string | null, KeyHistory>();
  readonly #retired = new Set<string | null>();

  constructor(judgeOptions: JudgeOptions, operationsPerKey: number) {
    this.#judgeOptions = { ...judgeOptions, cutShort: true, timeMs: KEY_TIME_LIMIT_MS };
    this.#operationsPerKey = operationsPerKey;
  }

  /** Takes the operations that began or ended since the last call. Returns an anomaly if there is one. */
  async add(
    operations: readonly Operation[],
    faultsSoFar: Pick<JudgeOptions, 'clockFaults'> = {},
  ): Promise<Anomaly | null> {
    for (const [key, history] of this.#takeGrownKeys(operations)) {
      const { anomalies } = await judge(history, { ...this.#judgeOptions, ...faultsSoFar });
      const anomaly = anomalies.find((candidate) => !isAbsence(candidate, key));
      if (anomaly !== undefined) return { ...anomaly, key };
    }
    return null;
  }

  /** Like `add`, but synchronous and deterministic. Returns whether a key was rejected, and does not explain why. */
  addAndReject(operations: readonly Operation[], faultsSoFar: Pick<JudgeOptions, 'clockFaults'> = {}): boolean {
    return [...this.#takeGrownKeys(operations)].some(([key, history]) => {
      const verdict = judgeOrError(history, { ...this.#judgeOptions, ...faultsSoFar, ...DETERMINISTIC_LIMITS });
      if (verdict instanceof Error) return false;
      return hasReason(verdict, 'rejection-unconfirmed') || verdict.anomalies.some((found) => !isAbsence(found, key));
    });
  }

  /** Adds the operations, and yields the keys that are due to be judged again. */
  *#takeGrownKeys(operations: readonly Operation[]): Generator<[key: string | null, history: Operation[]]> {
    const touched = new Map<string | null, KeyHistory>();
    for (const operation of operations) {
      const name = findPart(operation);
      if (this.#retired.has(name)) continue;
      const key = this.#keys.get(name) ?? { operations: new Map(), judgedCount: 0 };
      key.operations.set(operation.index, operation);
      this.#keys.set(name, key);
      touched.set(name, key);
    }
    // An operation without a key, such as a transaction, may touch any of the other keys.
    if (this.#keys.has(null) && this.#keys.size + this.#retired.size > 1) return;
    for (const [name, key] of touched) {
      const history = [...key.operations.values()];
      const isFull = name !== null && history.length === this.#operationsPerKey;
      const completedCount = history.filter(({ completedAt }) => completedAt !== null).length;
      if (isFull && completedCount === history.length) {
        this.#retired.add(name);
        this.#keys.delete(name);
      } else if (completedCount < key.judgedCount * GROWTH_FACTOR) continue;
      key.judgedCount = completedCount;
      yield [name, history];
    }
  }
}
