/** Tasks for the service's child processes, and their results. */

import type { TrialOutcome } from '../../history/trial-records.ts';
import type { ImportOptions } from '../../trial/imported/import-options.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';

export type Task =
  /** Run a trial. */
  | ({ readonly kind: 'trial'; readonly spec: CompleteSpec; readonly failFast?: boolean } & WithOverrideNotes)
  /** Judge a trial's record and write its report. */
  | { readonly kind: 'judge'; readonly trial: string }
  /** Judge an uploaded history and keep it as a trial. */
  | ({ readonly kind: 'check' } & ImportOptions & UploadedFile & WithOverrideNotes)
  /** Import an uploaded bundle (an exported trial) into the results database. */
  | ({ readonly kind: 'import' } & UploadedFile);

export interface WithOverrideNotes {
  /** Says which of the project's settings the request overrode. */
  readonly notes?: readonly string[];
}

export const notesOf = (task: Task): string[] => [...(('notes' in task && task.notes) || [])];

interface UploadedFile {
  /** A random name chosen by the service. The file's path is derived from it, never from a request. */
  readonly upload: string;
  /** The uploader's name for the file. */
  readonly name: string;
}

/** Checks and imports have their own lane, so they don't wait behind trials. */
export type Lane = 'trials' | 'checks';

export function laneOf(task: Task): Lane {
  return task.kind === 'trial' ? 'trials' : 'checks';
}

/** It is never queued: see backlog.ts. */
interface BacklogTask {
  readonly kind: 'backlog';
  readonly updatesList: boolean;
}

/** The message with which the job runner starts a child process on a task. */
export interface JobRequest {
  /** The results folder. */
  readonly store: string;
  /** A tag that is stored with the trial, so that a restarted service can find the trial of a job. */
  readonly jobTag: string;
  readonly task: Task | BacklogTask;
  /** User files that the service was started with. */
  readonly files: readonly UserFileRecord[];
  /** The configuration file that the service was started with, unless it is the default. */
  readonly config?: string | undefined;
}

/**
 * The child's reply, sent after it has stored the trial. `error` is a problem that the user can fix, e.g. a file that
 * is not a history.
 */
export interface TaskResult {
  readonly trial: string | null;
  readonly outcome: TrialOutcome | null;
  readonly error: string | null;
  readonly interrupted: boolean;
  /** The `error` is a lack of disk space. */
  readonly lackedRoom?: boolean;
}
