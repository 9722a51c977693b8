/**
 * Runs one queued task in its own process, so that a crash, memory exhaustion or an endless search can't take down the
 * service. The process exits when the service does, and its nodes exit with it.
 */

import { join } from 'node:path';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { serveTasks } from '../../runtime/process/serve-tasks.ts';
import { createSingleTrialOptions, withRunner } from '../../series/runner.ts';
import type { TrialEvent } from '../../series/summary.ts';
import { importHistory } from '../../trial/imported/import-history.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { loadDefinitions } from '../../trial/spec/user-files.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { judgeRecord } from '../../trial/verdict/judge-record.ts';
import { takeBundle } from '../work/take-bundle.ts';
import { UPLOADS } from '../work/uploads.ts';
import type { SentTask, TaskResult } from './tasks.ts';

/** Minimum interval between progress messages. */
const PROGRESS_EVERY_MS = 1000;

type Tell = (event: TrialEvent) => void;

// The next service marks what this one left unfinished, so nothing is cleaned up here.
serveTasks<SentTask, TrialEvent, TaskResult>(async (sent, signal, tell) => {
  const store = openResultsDatabase(sent.store, 'write');
  try {
    return await resultOf(sent, store, signal, tell);
  } catch (error) {
    if (!isForPeople(error)) throw error;
    return { trial: null, outcome: null, error: error.message, interrupted: false };
  } finally {
    store.close();
  }
}, 0);

async function resultOf(
  { task, mark, files }: SentTask,
  store: ResultsDatabase,
  signal: AbortSignal,
  tell: Tell,
): Promise<TaskResult> {
  const definitions = await loadDefinitions(files);
  const began = (trial: string): void => tell({ began: trial });
  const reported = (trial: string, outcome: TrialOutcome | null): TaskResult => ({
    trial,
    outcome,
    error: undrawn(writeReport(store, trial).reportError),
    interrupted: signal.aborted,
  });
  switch (task.kind) {
    case 'trial': {
      const tellProgress = atMostEvery(PROGRESS_EVERY_MS, tell);
      const onEvent: Tell = (event) => ('progress' in event ? tellProgress(event) : tell(event));
      const options = { store, signal, origin: { job: mark }, onEvent, warnsEarly: true, failFast: task.failFast };
      const { outcome, stored } = await withRunner({ inProcess: true }, (runner) =>
        runner.record(parseSpec({ ...task.spec, definitions }), { ...createSingleTrialOptions(), ...options }),
      );
      return { trial: stored.id, outcome, error: undrawn(stored.reportError), interrupted: stored.interrupted };
    }
    case 'judge': {
      const trial = { ...store.getTrial(task.trial), definitions };
      began(trial.id);
      const verdict = await judgeRecord(store, trial);
      return reported(trial.id, verdict.outcome);
    }
    case 'check': {
      const { kind: _kind, notes: _notes, upload, ...asked } = task;
      const trial = await importHistory(store, join(store.directory, UPLOADS, upload), { ...asked, definitions }, mark);
      began(trial.id);
      return reported(trial.id, trial.outcome);
    }
    case 'import': {
      const trial = takeBundle(join(store.directory, UPLOADS, task.upload), task.name, store);
      began(trial.id);
      return reported(trial.id, trial.outcome);
    }
  }
}

/** A rendering failure is reported as the job's error and does not change the verdict. */
function undrawn(reportError: string | null): string | null {
  return reportError === null ? null : `the report could not be rendered: ${reportError}`;
}

/** Errors whose messages are written for users. */
function isForPeople(error: unknown): error is Error {
  return error instanceof Error && ['InputError', 'StoreError', 'HistoryError'].includes(error.name);
}

function atMostEvery<T>(ms: number, call: (value: T) => void): (value: T) => void {
  let last = Number.NEGATIVE_INFINITY;
  return (value) => {
    const now = performance.now();
    if (now - last < ms) return;
    last = now;
    call(value);
  };
}
