/**
 * Entry point of the child processes that children.ts starts. Each runs one trial at a time. It records into the user's
 * results database or into a temporary one. From a temporary one, only a failure is returned, as a bundle (the whole
 * trial in one file).
 */

import { rmSync } from 'node:fs';
import { packBundle } from '../../history/bundle/bundle.ts';
import { because, reasonFor } from '../../history/reasons/reason.ts';
import { MemoryRecorder } from '../../history/store/memory-recorder.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { serveTasks } from '../../runtime/process/serve-tasks.ts';
import { summarizeClientMethods } from '../../trial/client-methods.ts';
import { InputError } from '../../trial/input-error.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { loadDefinitions } from '../../trial/spec/user-files.ts';
import { startSystem } from '../../trial/start-system.ts';
import { TrialRun } from '../../trial/trial-run.ts';
import { setUpHostNames } from '../../world/processes/network/host-names.ts';
import { keepNetworkProcesses } from '../../world/processes/network/network-process.ts';
import { watchUserCode } from '../fatal-end.ts';
import { summarizeWithoutVerdict, type TrialEvent, type TrialSummary } from '../summary.ts';
import { runStored, type StoredRunSettings } from './stored-run.ts';

export interface ChildTask {
  readonly spec: CompleteSpec;
  readonly files: readonly UserFileRecord[];
  readonly settings: StoredRunSettings;
  /** The directory of the results database. */
  readonly directory: string;
  /** Whether that directory is temporary. */
  readonly isScratch: boolean;
  /** Only start the system, to learn which operations its client has. */
  readonly onlyStart: boolean;
  /** The nodes, if this process was started in a private network for them. */
  readonly hosts?: readonly string[];
}

/** `refusal` is the message of an InputError. */
export type ChildResult = TrialSummary | { readonly refusal: string };

/** If the parent is killed, this much time is left to heal the faults, stop the nodes and delete their data. */
const CLEAN_UP_MS = 3000;
/** The logs and messages of a longer trial may not fit into memory. */
const IN_MEMORY_MS_MAX = 30_000;

async function runTask(
  spec: CompleteSpec,
  task: ChildTask,
  signal: AbortSignal,
  emit: (event: TrialEvent) => void,
): Promise<TrialSummary> {
  using database = openResultsDatabase(task.directory, 'write');
  if (!task.isScratch) return await runStored(spec, { ...task.settings, store: database, signal }, emit);
  const emitUnrecorded = (event: TrialEvent): void =>
    void (('began' in event || 'preflightError' in event) && emit(event));
  const { failFast = true, examines } = task.settings;
  const settings = {
    store: database,
    signal,
    failFast,
    examines,
    report: false,
    storesOnlyFailure: spec.timeMs <= IN_MEMORY_MS_MAX,
  };
  const { stored, ...trial } = await runStored(spec, settings, emitUnrecorded);
  // An unknown outcome that comes from an interruption is not worth keeping.
  const needsBundle = trial.outcome === 'unknown' ? !signal.aborted : ['violation', 'broken'].includes(trial.outcome);
  return { ...trial, ...(needsBundle && { bundle: packBundle(database, stored.id).toString('base64') }) };
}

async function listMethods(spec: CompleteSpec, directory: string): Promise<TrialSummary> {
  const watch = watchUserCode(spec, ({ text }) => console.error(text));
  try {
    const started = await startSystem(spec, directory, new TrialRun(spec, new MemoryRecorder()).observer);
    await started.stop();
    return {
      ...summarizeWithoutVerdict(spec, 'vacuous', because('no-operations')),
      methods: summarizeClientMethods(started.system.operations, []),
    };
  } finally {
    watch.stop();
  }
}

serveTasks<ChildTask, TrialEvent, ChildResult>(
  async (task, signal, emit) => {
    const { directory, isScratch } = task;
    let trial: TrialSummary | undefined;
    try {
      if (task.hosts !== undefined) setUpHostNames(task.hosts);
      const spec = { ...task.spec, definitions: await loadDefinitions(task.files) };
      trial = await (task.onlyStart ? listMethods(spec, directory) : runTask(spec, task, signal, emit));
      return trial;
    } catch (error) {
      if (error instanceof InputError && !isScratch) return { refusal: error.message };
      return summarizeWithoutVerdict(task.spec, 'broken', reasonFor(error));
    } finally {
      // After a failure, a living parent takes the nodes' files and then deletes the directory itself.
      const parentNeedsFiles = trial?.bundle !== undefined && process.connected;
      if (isScratch && !parentNeedsFiles) rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    }
  },
  CLEAN_UP_MS,
  keepNetworkProcesses(),
);
