/** One version of the store's code, as data, and what the store writes into its journal. */

import type { FlawKind, Life, Obstacle } from './life.ts';

export const REQUESTS_PER_SECOND = 200;
export const JOURNAL_FILE = 'journal.ndjson';

export interface Flaw {
  readonly kind: FlawKind;
  /** The flaw begins after this many requests, or after the time that they usually take. */
  readonly onset: number;
  readonly seeds: 'all' | 'a quarter' | 'the found seed' | 'half of the other seeds' | 'one run in 30';
}

export interface Code {
  readonly first: Flaw | null;
  readonly second: Flaw | null;
  readonly obstacle: Obstacle | null;
  /** A delay of each answer, which changes the trace and fixes nothing. */
  readonly latencyNs: number;
  /** When the server takes a checkpoint, and whether its file has another name. Neither fixes anything. */
  readonly checkpoint: 'soon' | 'later' | 'out of reach';
  readonly isRenamed: boolean;
}

export interface StoreSettings
  extends Code,
    Pick<Life, 'workload' | 'flaw' | 'trigger' | 'unrelatedKill' | 'isStripped' | 'needsOwnHost'> {
  /** The `seedTag` of the trial that found the first flaw. */
  readonly foundSeedTag: number;
}

export interface JournalEntry {
  /** A node is not told its seed, so a random draw stands for it. */
  readonly seedTag: number;
  /** A flaw is recorded only where no checker could miss it: a crash, a total loss, or several invented values. */
  readonly event: 'started' | FlawKind;
}

export const isCorrect = ({ first, second, obstacle }: Code): boolean => (first ?? second ?? obstacle) === null;
