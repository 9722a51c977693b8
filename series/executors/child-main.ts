/**
 * A process that runs one trial at a time: in the user's store, or in a scratch store from which a failure returns as a
 * bundle.
 */

import { mkdirSync, rmSync } from 'node:fs';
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
import { keepNetworkProcesses } from '../../world/processes/network/network-process.ts';
import { watchUserCode } from '../fatal-end.ts';
import { type TrialEvent, type TrialSummary, withoutVerdict } from '../summary.ts';
import { type RunSettings, runStored } from './stored-run.ts';

export interface ChildTask {
  readonly spec: CompleteSpec;
  readonly files: readonly UserFileRecord[];
  readonly settings: RunSettings;
  /** The store's directory. */
  readonly directory: string;
  readonly isScratch: boolean;
  /** Only start the system, to learn which operations its client has. */
  readonly onlyStart: boolean;
}

/** `refusal` is the message of an InputError. */
export type ChildResult = TrialSummary | { readonly refusal: string };

/** If the parent is killed, this much time is left to heal the faults, stop the nodes and delete their data. */
const CLEAN_UP_MS = 3000;
/** The logs and messages of a longer trial may not fit into memory. */
const IN_MEMORY_MS_MAX = 30_000;

async function run(
  spec: CompleteSpec,
  task: ChildTask,
  signal: AbortSignal,
  tell: (event: TrialEvent) => void,
): Promise<TrialSummary> {
  const store = openResultsDatabase(task.directory, 'write');
  try {
    if (!task.isScratch) return await runStored(spec, { ...task.settings, store, signal }, tell);
    const tellName = (event: TrialEvent): void => void ('began' in event && tell(event));
    const { failFast = true } = task.settings;
    const settings = { store, signal, failFast, report: false, storesOnlyFailure: spec.timeMs <= IN_MEMORY_MS_MAX };
    const { stored, ...trial } = await runStored(spec, settings, tellName);
    const isKept = trial.outcome === 'unknown' ? !signal.aborted : ['violation', 'broken'].includes(trial.outcome);
    return { ...trial, ...(isKept && { bundle: packBundle(store, stored.id).toString('base64') }) };
  } finally {
    store.close();
  }
}

async function listMethods(spec: CompleteSpec, directory: string): Promise<TrialSummary> {
  const watch = watchUserCode(spec, ({ text }) => console.error(text));
  try {
    const started = await startSystem(spec, directory, new TrialRun(spec, new MemoryRecorder()).observer);
    await started.stop();
    return {
      ...withoutVerdict(spec, 'vacuous', because('no-operations')),
      methods: summarizeClientMethods(started.system.operations, []),
    };
  } finally {
    watch.stop();
  }
}

serveTasks<ChildTask, TrialEvent, ChildResult>(
  async (task, signal, tell) => {
    const { directory, isScratch } = task;
    let trial: TrialSummary | undefined;
    try {
      if (isScratch) mkdirSync(directory);
      const spec = { ...task.spec, definitions: await loadDefinitions(task.files) };
      trial = await (task.onlyStart ? listMethods(spec, directory) : run(spec, task, signal, tell));
      return trial;
    } catch (error) {
      if (error instanceof InputError && !isScratch) return { refusal: error.message };
      return withoutVerdict(task.spec, 'broken', reasonFor(error));
    } finally {
      // A parent that is still there first takes the files of a failure.
      const isWanted = trial?.bundle !== undefined && process.connected;
      if (isScratch && !isWanted) rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    }
  },
  CLEAN_UP_MS,
  keepNetworkProcesses(),
);
