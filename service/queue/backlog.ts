/**
 * Lists and labels the trials that no job has: those of an earlier version, a killed job, or another process. That may
 * load many histories, so a child process does it, and no request waits for it.
 */

import { isDiskFull } from '../../history/store/disk-space.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { createJobProcess, type JobChild } from './job-runner.ts';
import type { JobRequest } from './tasks.ts';

/** What is done by then is kept, and the next child goes on from there. */
const CHILD_MS_MAX = 60 * 60_000;

export class FailureBacklog {
  readonly #database: ResultsDatabase;
  readonly #request: Omit<JobRequest, 'task'>;
  #child: JobChild | null = null;
  #isListDue = false;
  #isStopped = false;

  constructor(database: ResultsDatabase, project: Pick<JobRequest, 'files' | 'config'>) {
    this.#database = database;
    this.#request = { ...project, store: database.directory, jobTag: '' };
  }

  /** Also adds to the list of failures, which a process that is still running does for its own trials. */
  listAndLabel(): void {
    const { failures } = this.#database;
    this.#isListDue = failures.hasUnlistedNights() || failures.listUnlistedTrials().length > 0;
    this.label();
  }

  label(): void {
    const { directory, failures } = this.#database;
    if (this.#child !== null || this.#isStopped || isDiskFull(directory)) return;
    if (!this.#isListDue && failures.listTrialsToLabel().length === 0) return;
    const task = { kind: 'backlog', updatesList: this.#isListDue } as const;
    const child = createJobProcess('checks');
    this.#isListDue = false;
    this.#child = child;
    void child
      .run({ ...this.#request, task }, CHILD_MS_MAX, () => {})
      .then(async (end) => {
        const problem = end.result === undefined ? end.exitReason : end.result.error;
        if (problem !== null && !this.#isStopped)
          process.stderr.write(`ordeal serve: cannot list every failure: ${escapeToOneLine(problem)}\n`);
        await child.close();
        this.#child = null;
        if (this.#isListDue) this.label();
      });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#child?.stop(0);
    await this.#child?.close();
  }
}
