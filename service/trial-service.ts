/**
 * The operations on trials and jobs that the API and the pages share. Each throws a Problem (an HTTP error) if it
 * fails.
 */

import { existsSync } from 'node:fs';
import type { NightlyRun } from '../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { StoreError } from '../history/store/store-error.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import type { TrialListing } from '../history/store/trial-listing.ts';
import type { HeadedSentence } from '../reports/trial/sentence/verdict.ts';
import { buildRerunSpec } from '../series/repro/rerun-spec.ts';
import { isImportedHistory } from '../trial/imported/history-source.ts';
import type { JudgeNames } from '../trial/imported/import-options.ts';
import { isReplTrial } from '../trial/repl/record.ts';
import type { Definitions } from '../trial/spec/definitions.ts';
import { acceptSpec, resolveRequest } from './accept-spec.ts';
import type { EventLog } from './events/event-log.ts';
import { listFailureGroups } from './failures.ts';
import type { NightlyRunCache } from './nightly-runs.ts';
import type { SystemOffer } from './offers.ts';
import type { ServiceLimits } from './options.ts';
import { Problem } from './problem.ts';
import type { FailureBacklog } from './queue/backlog.ts';
import type { JobRunner } from './queue/job-runner.ts';
import type { Job, JobTable } from './queue/jobs.ts';
import type { BackgroundTasks } from './work/background-thread.ts';
import { describeStoredVerdict } from './work/describe-verdict.ts';
import { resolveReportPath } from './work/report-file.ts';

export interface TrialServiceParts {
  readonly database: ResultsDatabase;
  readonly listing: TrialListing;
  readonly jobs: JobTable;
  readonly jobRunner: JobRunner;
  readonly events: EventLog;
  readonly background: BackgroundTasks;
  readonly backlog: FailureBacklog;
  readonly nightlyRuns: NightlyRunCache;
  readonly limits: ServiceLimits;
  /** The project's configured systems. */
  readonly offers: readonly SystemOffer[];
  /** The systems, workloads and models that requests may name. */
  readonly definitions: Definitions;
  /** The project's checker settings, which are the defaults for uploads. */
  readonly project: JudgeNames;
}

export class TrialService {
  readonly parts: TrialServiceParts;

  constructor(parts: TrialServiceParts) {
    this.parts = parts;
  }

  hasTrial(id: string): boolean {
    return this.parts.listing.findTrial(id) !== null;
  }

  /** A trial by its full name. Throws Problem 404. */
  getTrial(id: string): TrialRow {
    if (this.hasTrial(id)) {
      try {
        return this.parts.database.getTrial(id);
      } catch (error) {
        // The trial may have been deleted between the two lookups.
        if (!(error instanceof StoreError) || error.code !== 'no-such-trial') throw error;
      }
    }
    throw new Problem(404, 'no-such-trial', `there is no trial "${id.slice(0, 120)}"`);
  }

  /** Describes a trial's verdict in one sentence. Returns null if there is no verdict yet. */
  async describeVerdict(trial: TrialRow): Promise<HeadedSentence | null> {
    // Only a violation's sentence needs the operations. There may be many, so load them in the background.
    if (trial.outcome === 'violation') return this.parts.background.describeVerdict(trial.id);
    return describeStoredVerdict(this.parts.database, trial, [], []);
  }

  listFailureGroups(): ReturnType<typeof listFailureGroups> {
    const result = listFailureGroups(this.parts);
    if (!result.complete) this.parts.backlog.label();
    return result;
  }

  /** Finds the recent nightly run that ran a trial. A run that shrank the trial lists only the shrunk one. */
  findNightlyRun(id: string): NightlyRun | null {
    const { listing, nightlyRuns } = this.parts;
    const line = listing.findTrial(id);
    return nightlyRuns.findByTrials([
      id,
      ...(line === null ? [] : listing.listShrunkFrom(line).map((shrunk) => shrunk.id)),
    ]);
  }

  hasReport(trial: TrialRow): boolean {
    return existsSync(resolveReportPath(this.parts.database.directory, trial.id));
  }

  /** Throws Problem 404. */
  getJob(number: number): Job {
    const job = this.parts.jobs.get(number);
    if (job === null) throw new Problem(404, 'no-such-job', `there is no job ${number}`);
    return job;
  }

  /** The job that is waiting or running for a trial, if any. */
  findActiveJob(trial: string): Job | null {
    const job = this.parts.jobs.findByTrial(trial);
    return job?.state === 'waiting' || job?.state === 'running' ? job : null;
  }

  /**
   * Queues a trial. `failFast` ends a trial on processes at its first violation. `kind` is 'record' for an earlier
   * trial's spec.
   */
  startTrial(requested: unknown, failFast = false, kind?: 'record'): Job {
    const { spec, notes } = resolveRequest(requested, this.parts.offers, this.parts.definitions, kind);
    return this.parts.jobRunner.add({
      kind: 'trial',
      spec: acceptSpec(spec, this.parts.offers, this.parts.definitions),
      ...(failFast && { failFast }),
      ...(notes.length > 0 && { notes }),
    });
  }

  /** Queues a new trial with the same spec, whose faults hit the same nodes. */
  rerunTrial(id: string): Job {
    const trial = this.getTrial(id);
    if (isImportedHistory(trial) || trial.spec === null)
      throw new Problem(409, 'not-ours', `trial ${id} is an imported history: it can be judged, but not replayed`);
    if (isReplTrial(trial))
      throw new Problem(409, 'not-ours', `trial ${id} was typed by hand: it can be judged, but not replayed`);
    const { database, offers, definitions } = this.parts;
    // This refuses a trial whose system the service does not offer.
    const { spec } = resolveRequest(trial.spec, offers, definitions, 'record');
    acceptSpec(spec, offers, definitions);
    const { schedule } = buildRerunSpec(database, { ...trial, spec: spec as TrialRow['spec'], definitions });
    return this.startTrial({ ...(trial.spec as object), schedule }, false, 'record');
  }

  /** Judges or rejudges a trial's record and writes its report. */
  judge(id: string): Job {
    const trial = this.getTrial(id);
    if (trial.state === 'running') throw new Problem(409, 'running', `trial ${id} is still running: cancel it first`);
    return this.findActiveJob(id) ?? this.parts.jobRunner.add({ kind: 'judge', trial: id });
  }

  cancelTrial(id: string): Job {
    const trial = this.getTrial(id);
    const job = this.parts.jobs.findByTrial(id);
    if (job !== null && this.parts.jobRunner.cancel(job)) return this.getJob(job.number);
    throw trial.state === 'running'
      ? new Problem(409, 'not-ours', `trial ${id} was not started by this service: stop the process that runs it`)
      : new Problem(409, 'not-running', `trial ${id} is not running`);
  }

  cancelJob(number: number): Job {
    const job = this.getJob(number);
    if (!this.parts.jobRunner.cancel(job)) throw new Problem(409, 'ended', `job ${number} has ended: ${job.state}`);
    return this.getJob(number);
  }

  /**
   * Queues a job's task again, e.g. after an interruption. Uploads can't be repeated, because their files have been
   * deleted.
   */
  requeueJob(number: number): Job {
    const { state, task } = this.getJob(number);
    if (state === 'waiting' || state === 'running')
      throw new Problem(409, 'not-ended', `job ${number} has not ended: it is ${state}`);
    if ('upload' in task)
      throw new Problem(409, 'upload-gone', 'the uploaded file is not kept: upload it again, or judge its trial again');
    return task.kind === 'judge' ? this.judge(task.trial) : this.startTrial(task.spec, task.failFast, 'record');
  }

  async delete(id: string): Promise<void> {
    if (this.getTrial(id).state === 'running' || this.findActiveJob(id) !== null)
      throw new Problem(409, 'running', `trial ${id} is running or has an active job: cancel it first`);
    await this.discard([id]);
  }

  /** Deletes trials that are known to be idle. */
  async discard(ids: readonly string[]): Promise<void> {
    for (const id of await this.parts.background.deleteTrials(ids)) this.parts.events.append('deleted', null, id, {});
  }
}
