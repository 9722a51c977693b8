/**
 * Judges the keys of a growing history one by one, and forgets each once it has retired. An operation in flight counts
 * as indeterminate, so whatever is recorded later cannot excuse a violation found here.
 */

import { judge } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';

interface Key {
  readonly operations: Map<number, Operation>;
  /** How many operations it had when it was last judged. */
  judged: number;
}

const KEY_TIME_MS = 2000;
/** A key in use is judged again once it has grown by this factor, which keeps the total work linear. */
const GROWTH = 1.1;

/**
 * A message or an append that is missing so far may still be read. Only the whole record can show that it is lost, or
 * that no write fits a read.
 */
function isAbsence({ shape, facts }: Anomaly, key: string | null): boolean {
  return shape === 'skipped-message' || shape === 'no-write-fits' || (key === null && facts.missing !== undefined);
}

export class GrowingHistory {
  readonly #judging: JudgeOptions;
  readonly #operationsPerKey: number;
  readonly #keys = new Map<string | null, Key>();
  readonly #retired = new Set<string | null>();

  constructor(judging: JudgeOptions, operationsPerKey: number) {
    this.#judging = { ...judging, cutShort: true, timeMs: KEY_TIME_MS };
    this.#operationsPerKey = operationsPerKey;
  }

  /** Takes the operations that began or ended since the last call. Returns an anomaly if there is one. */
  async add(operations: readonly Operation[], soFar: Pick<JudgeOptions, 'clockFaults'> = {}): Promise<Anomaly | null> {
    const touched = new Map<string | null, Key>();
    for (const operation of operations) {
      if (this.#retired.has(operation.key)) continue;
      const key = this.#keys.get(operation.key) ?? { operations: new Map(), judged: 0 };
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
      } else if (history.length < key.judged * GROWTH) continue;
      key.judged = history.length;
      const { anomalies } = await judge(history, { ...this.#judging, ...soFar });
      const anomaly = anomalies.find((one) => !isAbsence(one, name));
      if (anomaly !== undefined) return { ...anomaly, key: name };
    }
    return null;
  }
}
