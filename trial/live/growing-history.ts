/**
 * Checks a history key by key while it is still being recorded. A key retires, and is forgotten, once its full quota of
 * operations has completed. An operation in flight counts as indeterminate, so nothing that is recorded later can
 * excuse a violation found here.
 */

import { judge } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';

interface KeyHistory {
  readonly operations: Map<number, Operation>;
  /** How many operations it had when it was last judged. */
  judgedCount: number;
}

const KEY_TIME_LIMIT_MS = 2000;
/** A key in use is judged again once it has grown by this factor, which keeps the total work linear. */
const GROWTH_FACTOR = 1.1;

/**
 * A message or an append that is missing so far may still be read. Only the whole record can show that it is lost, or
 * that no write fits a read.
 */
function isAbsence({ shape, facts }: Anomaly, key: string | null): boolean {
  return shape === 'skipped-message' || shape === 'no-write-fits' || (key === null && facts.missing !== undefined);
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
    const touched = new Map<string | null, KeyHistory>();
    for (const operation of operations) {
      if (this.#retired.has(operation.key)) continue;
      const key = this.#keys.get(operation.key) ?? { operations: new Map(), judgedCount: 0 };
      key.operations.set(operation.index, operation);
      this.#keys.set(operation.key, key);
      touched.set(operation.key, key);
    }
    // An operation without a key, such as a transaction, may touch any of the other keys.
    if (this.#keys.has(null) && this.#keys.size + this.#retired.size > 1) return null;
    for (const [name, key] of touched) {
      const history = [...key.operations.values()];
      const isFull = name !== null && history.length === this.#operationsPerKey;
      if (isFull && history.every(({ completedAt }) => completedAt !== null)) {
        this.#retired.add(name);
        this.#keys.delete(name);
      } else if (history.length < key.judgedCount * GROWTH_FACTOR) continue;
      key.judgedCount = history.length;
      const { anomalies } = await judge(history, { ...this.#judgeOptions, ...faultsSoFar });
      const anomaly = anomalies.find((candidate) => !isAbsence(candidate, name));
      if (anomaly !== undefined) return { ...anomaly, key: name };
    }
    return null;
  }
}
