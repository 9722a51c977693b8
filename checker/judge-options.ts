/** Options for judging a history: how to interpret it, and resource limits. */

import type { LevelName } from './isolation/src/index.ts';
import type { Value } from './porcupine-ts/src/model.ts';
import type { CheckOptions } from './porcupine-ts/src/outcome.ts';

export interface JudgeOptions {
  /** Set this if only a pass matters. A rejected key then counts as unknown, without being confirmed or explained. */
  readonly onlyPass?: boolean;
  /** A name from MODELS, or "auto". */
  readonly model?: string;
  /** Wall time for all keys together, explanations included. Default: one minute. */
  readonly timeMs?: number;
  /** Memory for the tables of the search. Default: one GiB. */
  readonly memoryBytes?: number;
  readonly stepsMax?: number;
  /** The initial value of all registers or keys, or an object with one value per key. Null selects the model's default. */
  readonly initial?: Value;
  /**
   * Whether a nil read means "absent" ("value", the default) or carries no information ("any"). "any if 0 at first" is for Knossos files:
   * it acts as "any" if the file proves that the register started at 0, so that its value cannot have been nil.
   */
  readonly nilReads?: 'value' | 'any' | 'any if 0 at first';
  /** The isolation levels that the system promises. Default: strict serializability. */
  readonly expect?: readonly LevelName[];
  /** For list transactions: report long forks and write skews even if another anomaly already violates their levels. */
  readonly everyKind?: boolean;
  readonly signal?: AbortSignal;
  readonly onProgress?: NonNullable<CheckOptions['onProgress']>;
}
