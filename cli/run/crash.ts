/** Ends `run` in place of a process that has crashed. */

import { exitCodeOf } from '../../history/outcome.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { endAsBroken, explainProcessExit } from '../../series/fatal-end.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { complain, say } from '../output/print.ts';
import { printTrial } from './output.ts';

/** The last trial that the process began. */
export interface TrialNote {
  readonly store: string;
  readonly id: string;
  readonly json: boolean;
}

/** Stores and prints the trial as broken. Returns the exit code. */
export function tellCrash(how: string, note: TrialNote | null): number {
  const reason = explainProcessExit(how);
  // The progress line is still open.
  if (process.stderr.isTTY) say('\n');
  const store = note && openResultsDatabase(note.store, 'write');
  try {
    const row = note && store?.getTrial(note.id);
    // An addon may also crash while it is loaded, or as the process exits. A violation that was found stands.
    if (!note || !store || !row || row.state === 'finished') {
      complain(`broken: ${reason.text}`);
      return exitCodeOf(row?.outcome === 'violation' ? 'violation' : 'broken');
    }
    const trial = endAsBroken(store, note.id, reason);
    const flags = { ...note, ms: Date.now() - row.startedAt };
    printTrial(trial, row.spec as unknown as CompleteSpec, loadTrialData(store, note.id), flags);
    return exitCodeOf('broken');
  } finally {
    store?.close();
  }
}
