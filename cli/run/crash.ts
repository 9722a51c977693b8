/**
 * Finishes `ordeal run` in the parent process after the child that ran the trial has crashed (see parent-process.ts).
 */

import { exitCodeOf } from '../../history/outcome.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { endAsBroken, explainProcessExit } from '../../series/fatal-end.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { printProblem, printStderr } from '../output/print.ts';
import { printTrial } from './output.ts';

/** Identifies the last trial that the child began. `store` and `json` are the values of its flags. */
export interface StartedTrialNote {
  readonly store: string;
  readonly id: string;
  readonly json: boolean;
}

/** Stores and prints the trial as broken. Returns the exit code. */
export function reportCrash(exitReason: string, note: StartedTrialNote | null): number {
  const reason = explainProcessExit(exitReason);
  // The progress line is still open.
  if (process.stderr.isTTY) printStderr('\n');
  using database = note && openResultsDatabase(note.store, 'write');
  const row = note && database?.getTrial(note.id);
  // An addon may also crash while it is loaded, or as the process exits. A violation that was found stands.
  if (!note || !database || !row || row.state === 'finished') {
    printProblem(`broken: ${reason.text}`);
    return exitCodeOf(row?.outcome === 'violation' ? 'violation' : 'broken');
  }
  const trial = endAsBroken(database, note.id, reason);
  const flags = { ...note, ms: Date.now() - row.startedAt };
  printTrial(trial, row.spec as unknown as CompleteSpec, loadTrialData(database, note.id), flags);
  return exitCodeOf('broken');
}
