/** The store's own record of what it did and felt. It lies beside the store's files, and Ordeal knows nothing of it. */

import { createRequire } from 'node:module';
import type { Invocation, Json } from '../../../history/operation.ts';
import type { Fault } from '../case.ts';

// A simulated node may not import this module by name.
const fs: typeof import('node:fs') = createRequire(import.meta.url)('node:fs');

export const JOURNAL = 'journal';
export const NOTES = 'notes';
const COUNTER = 'counter';
/** Keeps trial numbers at six digits, because one more digit can change a simulated program's timing. */
export const TRIAL_ZERO = 100_000;

export interface Request extends Invocation {
  /** The connection that sent it. A `defineNode` node is not told. */
  readonly client: string | null;
  /** For a lease: the primary's clock when it took the request. */
  readonly atMs?: number;
}

/** An answer, written down just before it leaves the primary. */
export interface Answer extends Request {
  readonly result: Json;
  /** A correct store would have answered otherwise. */
  readonly isWrong: boolean;
  /** The store acknowledged this change and did not keep it. */
  readonly isLost: boolean;
  /** What the primary would have answered to a poll, when it executed the request. */
  readonly status?: Status;
}

export interface Status {
  readonly role: string;
  readonly term: number;
}

export type Note =
  | 'misbehaved'
  | 'forgot its data'
  | 'mistake made'
  | 'model consulted'
  | 'invariant consulted'
  | 'invariant broken'
  | 'keeps exiting'
  | 'aborted'
  | 'met a limit'
  | 'withheld an answer'
  | 'shared a host'
  | 'noticed the simulator'
  | 'a worker survived a kill'
  | `worker ${string}`
  | `label ${string}`
  | `${string} felt ${Fault}`;

const fileOf = (name: string | number): URL => new URL(`${JOURNAL}/${name}`, import.meta.url);
const noted = new Set<Note>();

export function note(text: Note): void {
  if (!noted.has(text)) fs.appendFileSync(fileOf(NOTES), `${text}\n`);
  noted.add(text);
}

/** Numbers the trials across all processes. The work is the same each time, so that a simulation repeats. */
export function claimTrialNumber(): number {
  fs.appendFileSync(fileOf(COUNTER), '.');
  for (let number = TRIAL_ZERO + fs.statSync(fileOf(COUNTER)).size; ; number++) {
    try {
      fs.writeFileSync(fileOf(number), '', { flag: 'wx' });
      return number;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** The line break comes first, because a kill may cut a line short. */
export function recordAnswer(trial: number, answer: Answer): void {
  fs.appendFileSync(fileOf(trial), `\n${JSON.stringify(answer)}`);
}

/** The entries of a journal or a log, without those that were cut short. */
export function entriesIn<T>(text: string): T[] {
  return text.split('\n').flatMap((line) => {
    try {
      return [JSON.parse(line)];
    } catch {
      return [];
    }
  });
}
