/**
 * Runs one queued task in its own process, so that a crash, memory exhaustion or an endless search can't take down the service. The process
 * exits when the service does, and its nodes exit with it.
 */

import { join } from 'node:path';
import { openStore, type Store } from '../../history/store/store.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { endWithParent } from '../../runtime/end-with-parent.ts';
import { keepHistory } from '../../trial/imported/keep-history.ts';
import { runTrial } from '../../trial/run.ts';
import type { Definitions } from '../../trial/spec/definitions.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { definitionsOf } from '../../trial/spec/user-files.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { judgeRecord } from '../../trial/verdict/judge-record.ts';
import { takeBundle } from '../work/take-bundle.ts';
import { UPLOADS } from '../work/uploads.ts';
import type { FromChild, Task, ToChild } from './tasks.ts';

/** Minimum interval between progress messages. */
const PROGRESS_EVERY_MS = 1000;

type Done = Omit<Extract<FromChild, { type: 'ended' }>, 'type'>;

const parent = Number(process.env.ORDEAL_SERVICE_PID);
if (!process.connected || process.ppid !== parent) process.exit(0);
endWithParent(parent);
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
// Ctrl-C goes to every process in the terminal, but only the service decides when a task ends.
process.on('SIGINT', () => {});
const stop = new AbortController();
process.on('SIGTERM', () => stop.abort());

process.on('message', (message: ToChild) => {
  if (message.type === 'stop') stop.abort();
  else void perform(message);
});
tell({ type: 'ready' });

async function perform({ store: directory, mark, task, files }: Extract<ToChild, { type: 'task' }>): Promise<void> {
  const store = openStore(directory, 'write');
  let done: Done;
  try {
    done = await resultOf(task, store, mark, await definitionsOf(files));
  } catch (error) {
    if (!isForPeople(error)) throw error;
    done = { trial: null, outcome: null, error: error.message, interrupted: false };
  } finally {
    store.close();
  }
  await new Promise((resolve) => process.send?.({ type: 'ended', ...done } satisfies FromChild, resolve));
  process.exit(0);
}

async function resultOf(task: Task, store: Store, mark: string, definitions: Definitions): Promise<Done> {
  const began = (trial: string): void => tell({ type: 'began', trial });
  switch (task.kind) {
    case 'trial': {
      const { id, verdict, interrupted, reportError } = await runTrial(parseSpec({ ...task.spec, definitions }), {
        store,
        signal: stop.signal,
        origin: { job: mark },
        onBegan: began,
        onProgress: atMostEvery(PROGRESS_EVERY_MS, (progress) => tell({ type: 'progress', progress })),
      });
      return { trial: id, outcome: verdict.outcome, error: undrawn(reportError), interrupted };
    }
    case 'judge': {
      const trial = { ...store.getTrial(task.trial), definitions };
      began(trial.id);
      const verdict = await judgeRecord(store, trial);
      return reported(store, trial.id, verdict.outcome);
    }
    case 'check': {
      const { kind: _kind, upload, ...asked } = task;
      const trial = await keepHistory(store, join(store.directory, UPLOADS, upload), { ...asked, definitions }, mark);
      began(trial.id);
      return reported(store, trial.id, trial.outcome);
    }
    case 'import': {
      const trial = takeBundle(join(store.directory, UPLOADS, task.upload), task.name, store);
      began(trial.id);
      return reported(store, trial.id, trial.outcome);
    }
  }
}

function reported(store: Store, trial: string, outcome: TrialOutcome | null): Done {
  const { reportError } = writeReport(store, trial);
  return { trial, outcome, error: undrawn(reportError), interrupted: stop.signal.aborted };
}

/** A rendering failure is reported as the job's error and does not change the verdict. */
function undrawn(reportError: string | null): string | null {
  return reportError === null ? null : `the report could not be rendered: ${reportError}`;
}

function tell(message: FromChild): void {
  if (process.connected) process.send?.(message, () => {});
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
