/** Options for judging a history: how to interpret it, and resource limits. */

import type { Expectation } from './expectations.ts';
import type { UserModel } from './models/user/user-model.ts';
import type { Value } from './porcupine-ts/src/model.ts';
import type { CheckOptions } from './porcupine-ts/src/outcome.ts';
import type { Judging } from './verdict.ts';

export const DEFAULT_TIME_MS = 60_000;
/** How long past its time limit a user's model may run. Explaining a violation can take most of that. */
export const OVERTIME_MS = 60_000;

/**
 * A period of the history in which a node's clock may have run ahead by up to `gainMs`. If `to` or `gainMs` is absent,
 * it is unbounded.
 */
export type ClockFault = NonNullable<Judging['clockFaults']>[number];

export interface JudgeOptions {
  /** Set this if only a pass matters. A rejected key then counts as unknown, without being confirmed or explained. */
  readonly onlyPass?: boolean;
  /** A built-in model's name, "auto", or a model of the user's own. */
  readonly model?: string | UserModel;
  /** Wall time for all keys together, explanations included. Default: one minute. */
  readonly timeMs?: number;
  /** Memory for the tables of the search. Default: one GiB. */
  readonly memoryBytes?: number;
  readonly stepsMax?: number;
  /**
   * The initial value of all registers or keys, or an object with one value per key. Null selects the model's default.
   */
  readonly initial?: Value;
  /**
   * Whether a nil read means "absent" ("value", the default) or carries no information ("any"). "any if 0 at first" is
   * for Knossos files: it acts as "any" if the file proves that the register started at 0, so that its value cannot
   * have been nil.
   */
  readonly nilReads?: 'value' | 'any' | 'any if 0 at first';
  /**
   * The initial value that a file's format implies. Unlike `initial`, it is dropped for a model without initial values.
   */
  readonly initialOfFormat?: Value;
  /** For a bank: the sum of all balances, and whether accounts may be overdrawn. */
  readonly total?: number | string;
  readonly negativeBalances?: true;
  /** For a lease: how long a hold lasts; 0 if it never expires. Without it, only tokens are judged. */
  readonly holdMs?: number;
  readonly clockFaults?: readonly ClockFault[];
  /** The history ends before its final reads were over, so nothing is concluded from what is missing. */
  readonly cutShort?: true;
  /** The history has no times, so a weak consistency model may explain a read by a write that stands after it. */
  readonly timeless?: true;
  /** How long the trial retried its final reads while data was missing. */
  readonly waitedMs?: number;
  /** The history contains Jepsen's `drain` of a queue, even if no dequeue reports the queue as empty. */
  readonly drained?: boolean;
  /** The consistency models to check. Default: linearizability, or strict serializability for transactions. */
  readonly expect?: readonly Expectation[];
  /** The project's default for `expect`. Only the entries that the model can decide apply. */
  readonly usualExpect?: readonly Expectation[];
  /** For list transactions: report long forks and write skews even if another anomaly already violates their levels. */
  readonly everyKind?: boolean;
  /** Reports as many anomalies as one pass can find, and not just enough for a verdict. See every-anomaly.ts. */
  readonly everyAnomaly?: boolean;
  /** For a history that no trial recorded: judges every argument and answer, or says that it did not (unjudged.ts). */
  readonly everyAnswer?: boolean;
  readonly signal?: AbortSignal;
  readonly onProgress?: NonNullable<CheckOptions['onProgress']>;
}

/** Selects the options that a verdict stores as `judging`, so that its history can be judged again. */
export function toStoredJudging({ model = 'auto', ...options }: JudgeOptions): Judging {
  const { expect, initial, initialOfFormat, nilReads, total, negativeBalances, timeMs, memoryBytes } = options;
  const modelFields = typeof model === 'string' ? { model } : { model: model.name, workload: model.workload };
  const { cutShort, waitedMs, holdMs, clockFaults, timeless } = options;
  const settings = { expect, initial, initialOfFormat, nilReads, total, negativeBalances, cutShort, waitedMs };
  const all = { ...modelFields, ...settings, holdMs, clockFaults, timeless, timeMs, memoryBytes };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as Judging;
}
