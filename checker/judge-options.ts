/** What may be said of a history and of the effort when it is judged. */

import type { LevelName } from './isolation/src/index.ts';
import type { Value } from './porcupine-ts/src/model.ts';
import type { CheckOptions } from './porcupine-ts/src/outcome.ts';

export interface JudgeOptions {
  /** The caller asks only whether it passes: a rejected key is neither confirmed nor explained, and counts as unknown. */
  readonly onlyPass?: boolean;
  /** A name from MODELS, or "auto". */
  readonly model?: string;
  /** Wall time for all keys together, explanations included. Default: one minute. */
  readonly timeMs?: number;
  /** Memory for the tables of the search. Default: one GiB. */
  readonly memoryBytes?: number;
  readonly stepsMax?: number;
  /** What registers or keys hold at first: one value for all, or an object with one for each; null is the model's own default. */
  readonly initial?: Value;
  /**
   * What a read of nil says: that nothing is there ("value", the default), or nothing ("any"). "any if 0 at first" is for
   * Knossos' files: "any" where the file proves that a register held 0 at first, so that nil can't have been its value.
   */
  readonly nilReads?: 'value' | 'any' | 'any if 0 at first';
  /** Isolation levels that transactions were promised; strict serializability if nothing is said. */
  readonly expect?: readonly LevelName[];
  /** Of transactions on lists: tells also long forks and write skews where something milder occurred. */
  readonly everyKind?: boolean;
  readonly signal?: AbortSignal;
  readonly onProgress?: NonNullable<CheckOptions['onProgress']>;
}
