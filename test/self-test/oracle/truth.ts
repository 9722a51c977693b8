/** What really happened during a command, by the store's own journal. */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Workload } from '../case.ts';
import { type Answer, entriesIn, JOURNAL, NOTES, type Note, TRIAL_ZERO } from '../store/journal.ts';
import { type Proofs, proofsIn, workloadIn } from './proofs.ts';

export interface TrialTruth extends Proofs {
  readonly number: number;
  readonly workload: Workload | null;
  readonly answers: number;
  /** Equal in two trials that took the same course. */
  readonly hashOfAnswers: string;
  readonly operations: ReadonlySet<string>;
  readonly journal: readonly Answer[];
  /** How many changes the store acknowledged and did not keep. */
  readonly losses: number;
}

export interface Truth {
  /** The trials in which the store got a request, whatever they were run for. */
  readonly trials: readonly TrialTruth[];
  readonly notes: ReadonlySet<Note>;
}

export function readTruth(folder: string): Truth {
  const textOf = (name: string): string => readFileSync(join(folder, JOURNAL, name), 'utf8');
  const names = readdirSync(join(folder, JOURNAL));
  const trials = names
    .filter((name) => Number.isInteger(Number(name)))
    .map((name) => {
      const answers = entriesIn<Answer>(textOf(name));
      return {
        number: Number(name) - TRIAL_ZERO,
        workload: workloadIn(answers),
        answers: answers.length,
        hashOfAnswers: createHash('sha256').update(JSON.stringify(answers)).digest('hex'),
        operations: new Set(answers.map(({ f }) => f)),
        journal: answers,
        losses: answers.filter(({ isLost }) => isLost).length,
        ...proofsIn(answers),
      };
    });
  return { trials, notes: new Set(names.includes(NOTES) ? (textOf(NOTES).trim().split('\n') as Note[]) : []) };
}

/** Without `nodes`, any node will do. A node cannot tell a power cut from a kill. */
export function wasFelt({ notes }: Truth, fault: string, nodes?: readonly string[]): boolean {
  return [...notes].some((text) => {
    const [node = '', felt] = text.split(' felt ');
    return felt === (fault === 'power' ? 'kill' : fault) && (nodes?.includes(node) ?? true);
  });
}
