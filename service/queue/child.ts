/**
 * Runs one queued task in its own process, so that a crash, memory exhaustion or an endless search can't take down the
 * service. The process exits when the service does, and its nodes exit with it.
 */

import { join } from 'node:path';
import { unpacksToMoreThan } from '../../history/files/stream-text.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { isDiskFullError } from '../../history/store/store-error.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { serveTasks } from '../../runtime/process/serve-tasks.ts';
import { labelTrial } from '../../series/failure/label.ts';
import { createCommandSource } from '../../series/failure/source.ts';
import { updateFailureList } from '../../series/failure/update-list.ts';
import { createSingleTrialOptions, withRunner } from '../../series/runner.ts';
import type { TrialEvent } from '../../series/summary.ts';
import { importHistory } from '../../trial/imported/import-history.ts';
import { InputError } from '../../trial/input-error.ts';
import type { Definitions } from '../../trial/spec/definitions.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { loadDefinitions } from '../../trial/spec/user-files.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { judgeRecord } from '../../trial/verdict/judge-record.ts';
import { importUploadedBundle } from '../work/import-bundle.ts';
import { UPLOADS_FOLDER } from '../work/uploads.ts';
import type { JobRequest, TaskResult } from './tasks.ts';

/** Minimum interval between progress messages. */
const PROGRESS_EVERY_MS = 1000;
/** This leaves over 500 bytes for each of the million operations that an uploaded history may have. */
const UNPACKED_MIB_MAX = 512;

type EmitEvent = (event: TrialEvent) => void;

// If the service dies, this process exits without a grace period. The service marks unfinished jobs when it restarts.
serveTasks<JobRequest, TrialEvent, TaskResult>(async (request, signal, emit) => {
  try {
    using database = openResultsDatabase(request.store, 'write');
    const { task, files, config } = request;
    const definitions = await loadDefinitions(files);
    const result = await runTask(request, definitions, database, signal, emit);
    let problem: string | null = null;
    // A job's result stands even if some trial is damaged, or the disk is full by now. The backlog then tries again.
    const tolerate = (work: () => void): void => {
      try {
        work();
      } catch (error) {
        problem ??= (error as Error).message;
      }
    };
    if (task.kind !== 'backlog' || task.updatesList)
      tolerate(() => updateFailureList(database, createCommandSource(database.directory, config), { definitions }));
    for (const id of database.failures.listTrialsToLabel())
      if (task.kind === 'backlog' || id === result.trial) tolerate(() => labelTrial(database, database.getTrial(id)));
    return task.kind === 'backlog' ? { ...result, error: problem } : result;
  } catch (error) {
    const lackedRoom = isDiskFullError(error);
    if (!lackedRoom && !isUserFacing(error)) throw error;
    return { trial: null, outcome: null, error: (error as Error).message, interrupted: false, lackedRoom };
  }
}, 0);

async function runTask(
  { task, jobTag }: JobRequest,
  definitions: Definitions,
  database: ResultsDatabase,
  signal: AbortSignal,
  emit: EmitEvent,
): Promise<TaskResult> {
  const emitBegan = (trial: string): void => emit({ began: trial });
  const finishWithReport = (trial: string, outcome: TrialOutcome | null): TaskResult => ({
    trial,
    outcome,
    error: describeReportError(writeReport(database, trial).reportError),
    // Only a trial heeds the signal. Other tasks have stored their whole result by now.
    interrupted: false,
  });
  switch (task.kind) {
    case 'backlog':
      return { trial: null, outcome: null, error: null, interrupted: false };
    case 'trial': {
      const emitProgress = throttle(PROGRESS_EVERY_MS, emit);
      const onEvent: EmitEvent = (event) => ('progress' in event ? emitProgress(event) : emit(event));
      const options = {
        store: database,
        signal,
        origin: { job: jobTag },
        onEvent,
        warnsEarly: true,
        failFast: task.failFast,
      };
      const { outcome, stored } = await withRunner({ inProcess: true }, (runner) =>
        runner.record(parseSpec({ ...task.spec, definitions }), { ...createSingleTrialOptions(), ...options }),
      );
      return {
        trial: stored.id,
        outcome,
        error: describeReportError(stored.reportError),
        interrupted: stored.interrupted,
      };
    }
    case 'judge': {
      const trial = { ...database.getTrial(task.trial), definitions };
      emitBegan(trial.id);
      const verdict = await judgeRecord(database, trial);
      return finishWithReport(trial.id, verdict.outcome);
    }
    case 'check': {
      const { kind: _kind, notes: _notes, upload, ...importOptions } = task;
      const path = join(database.directory, UPLOADS_FOLDER, upload);
      if (await unpacksToMoreThan(path, UNPACKED_MIB_MAX * 2 ** 20))
        throw new InputError(
          `${task.name} unpacks to more than the ${UNPACKED_MIB_MAX} MiB that the service accepts: use \`ordeal check\``,
        );
      const trial = await importHistory(database, path, { ...importOptions, definitions }, jobTag);
      emitBegan(trial.id);
      return finishWithReport(trial.id, trial.outcome);
    }
    case 'import': {
      const trial = importUploadedBundle(join(database.directory, UPLOADS_FOLDER, task.upload), task.name, database);
      emitBegan(trial.id);
      return finishWithReport(trial.id, trial.outcome);
    }
  }
}

/** A rendering failure is reported as the job's error and does not change the verdict. */
function describeReportError(reportError: string | null): string | null {
  return reportError === null ? null : `the report could not be rendered: ${reportError}`;
}

/** Errors whose messages are written for users. */
function isUserFacing(error: unknown): error is Error {
  return error instanceof Error && ['InputError', 'StoreError', 'HistoryError'].includes(error.name);
}

function throttle<T>(intervalMs: number, call: (value: T) => void): (value: T) => void {
  let lastCalledAtMs = Number.NEGATIVE_INFINITY;
  return (value) => {
    const now = performance.now();
    if (now - lastCalledAtMs < intervalMs) return;
    lastCalledAtMs = now;
    call(value);
  };
}
