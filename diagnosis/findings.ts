/** What the history alone says about an anomaly. Its faults and its I/O events are chosen from this. */

import type { Witnesses, WriteFate } from '../checker/loss/fate.ts';
import type { Anomaly } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import type { StaleAnswer } from './stale-answer.ts';

export interface Findings extends WriteFate {
  readonly anomaly: Anomaly;
  /** The operations that prove the anomaly. A crash or an outage has none. */
  readonly core: readonly Operation[];
  readonly staleAnswer: StaleAnswer | null;
  /** Null if the anomaly names no operation. */
  readonly witnesses: Witnesses | null;
  /** The call whose answer is impossible. Undefined if no single one is, as in a cycle of transactions. */
  readonly wronglyAnswered: Operation | undefined;
}
