/**
 * The runner's pool of child processes, each of which runs one trial at a time (see child-main.ts). Trials need this
 * isolation because a user's system file may keep state, hang or leave errors unhandled, and one trial's checker must
 * not stall another's clients. A trial with `network: namespaces` gets a new child, in namespaces of its own.
 */

import { chmodSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { packBundle } from '../../history/bundle/bundle.ts';
import { because, type Reason, reasonFor } from '../../history/reasons/reason.ts';
import { nodeFilesOf } from '../../history/store/node-files.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { planPrivateNetwork } from '../../runtime/process/private-network.ts';
import { TaskProcess } from '../../runtime/process/task-process.ts';
import { createTemporaryFolder } from '../../runtime/temporary-folder.ts';
import { InputError } from '../../trial/input-error.ts';
import { projectRoot } from '../../trial/project/root.ts';
import { filesOf } from '../../trial/spec/definitions.ts';
import { needsPrivateNetwork, requireNetworkSupport } from '../../trial/spec/network.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodesOf } from '../../trial/spec/spec.ts';
import { isSimulated } from '../../world/name.ts';
import { endAsBroken, explainProcessExit } from '../fatal-end.ts';
import { dropFilesOf, holdFiles, warnOfLostFiles } from '../held-files.ts';
import { summarizeWithoutVerdict, type TrialEvent, type TrialSummary } from '../summary.ts';
import type { ChildResult, ChildTask } from './child-main.ts';
import type { StoredRunSettings } from './stored-run.ts';

export interface ChildRunOptions extends StoredRunSettings {
  /** Records the trial here. Without it, `failFast` is the default, and only a failure is kept, as a bundle. */
  readonly store?: ResultsDatabase | undefined;
  /** Only starts the system, to learn which methods its client has. */
  readonly onlyStart?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** How long a stopped trial may take for its verdict, before its process is killed. */
  readonly graceMs?: number | undefined;
  readonly onEvent?: (event: TrialEvent) => void;
}

type TrialChild = TaskProcess<ChildTask, TrialEvent, ChildResult>;

/** A process is replaced now and then, in case a client library leaks. */
const TRIALS_PER_PROCESS_MAX = 100;
export const REPORT_MS_MAX = 600_000;

export class TrialProcessPool {
  /** Each living process, and how many trials it has run. */
  readonly #trialCounts = new Map<TrialChild, number>();
  readonly #showsOutput: boolean;
  #idle: TrialChild[] = [];
  #isClosed = false;

  constructor(showsOutput: boolean) {
    this.#showsOutput = showsOutput;
  }

  /**
   * A trial whose process crashes or hangs is broken. Throws InputError if a trial that is to be recorded cannot begin,
   * or this machine cannot make its network.
   */
  async run(spec: CompleteSpec, limitMs: number, options: ChildRunOptions): Promise<TrialSummary> {
    requireNetworkSupport(spec);
    if (options.store !== undefined) return this.#runInDirectory(options.store.directory, spec, limitMs, options);
    let scratch: string;
    try {
      scratch = createTemporaryFolder().path;
    } catch (error) {
      return summarizeWithoutVerdict(spec, 'broken', reasonFor(error));
    }
    // A server may run as a user of its own.
    chmodSync(scratch, 0o755);
    let id = '';
    const onEvent = (event: TrialEvent): void => {
      if ('began' in event) id = event.began;
      options.onEvent?.(event);
    };
    try {
      const trial = await this.#runInDirectory(scratch, spec, limitMs, { ...options, onEvent });
      // A failure counts even if its files cannot be held.
      if (trial.bundle !== undefined)
        await holdFiles(this, nodeFilesOf(scratch, id), trial.bundle, trial.shape ?? trial.outcome).catch(
          warnOfLostFiles,
        );
      return trial;
    } finally {
      if (this.#isClosed) dropFilesOf(this);
      await rm(scratch, { recursive: true, force: true, maxRetries: 5 }).catch(() => {});
    }
  }

  async #runInDirectory(
    directory: string,
    spec: CompleteSpec,
    limitMs: number,
    options: ChildRunOptions,
  ): Promise<TrialSummary> {
    const {
      store: database,
      signal,
      stacksSignal,
      onlyStart = false,
      onEvent = () => {},
      failFast,
      warnsEarly,
      examines,
      origin,
      earlier,
      preflight,
      images,
      graceMs,
    } = options;
    this.#idle = this.#idle.filter(({ isAlive }) => isAlive);
    const isPrivate = needsPrivateNetwork(spec);
    const child = (isPrivate ? undefined : this.#idle.pop()) ?? this.#spawnChild(isPrivate);
    const settings = {
      failFast,
      warnsEarly,
      examines,
      preflight,
      images,
      ...(origin && { origin }),
      ...(earlier && {
        earlier: {
          traceHash: earlier.traceHash,
          answersDigest: earlier.answersDigest,
          // Testing the variables with the recording may take a second run, for which there is no time any more.
          loadedFiles: stacksSignal?.aborted ? undefined : earlier.loadedFiles,
        },
      }),
    };
    const task = {
      spec,
      files: filesOf(spec),
      settings,
      directory,
      isScratch: database === undefined,
      onlyStart,
      ...(isPrivate && { hosts: nodesOf(spec) }),
    };
    const stop = (): void => child.stop(graceMs);
    // The child has yet to write the report, and must not be killed for that.
    const stopStacks = (): void => child.stop(REPORT_MS_MAX);
    let id: string | undefined;
    const ended = child.run(task, limitMs, (event) => {
      if ('began' in event) id = event.began;
      if ('judged' in event) {
        stacksSignal?.addEventListener('abort', stopStacks);
        if (stacksSignal?.aborted) stopStacks();
      }
      // The child's end does not end this process, and the result tells the same.
      if (!('fatal' in event)) onEvent(event);
    });
    signal?.addEventListener('abort', stop);
    if (signal?.aborted) stop();
    const end = await ended;
    signal?.removeEventListener('abort', stop);
    stacksSignal?.removeEventListener('abort', stopStacks);

    const trials = (this.#trialCounts.get(child) ?? 0) + 1;
    this.#trialCounts.set(child, trials);
    // After a recorded trial on real processes, the child is replaced, so that the next trial starts as clean as a
    // separate command would.
    const isReusable = isSimulated(spec) || (database === undefined && !isPrivate);
    const endedCleanly = end.result !== undefined && 'outcome' in end.result && end.result.outcome !== 'broken';
    if (isReusable && endedCleanly && trials < TRIALS_PER_PROCESS_MAX) this.#idle.push(child);
    else await child.close().then(() => this.#trialCounts.delete(child));

    const why = signal?.aborted ? 'it was told to end' : `its time of ${Math.round(limitMs / 1000)} s was over`;
    if (end.result !== undefined) {
      if ('refusal' in end.result) throw new InputError(end.result.refusal);
      const isOverdue = !signal?.aborted && end.result.reasons[0]?.code === 'interrupted';
      return isOverdue ? { ...end.result, summary: `the trial was stopped: ${why}` } : end.result;
    }
    const reason = end.wasKilled
      ? because('item-hung', { why })
      : explainProcessExit(end.exitReason, end.stderrTail.slice(-1500));
    // A simulated trial records nothing before its end, and an interrupted one is left for `ordeal report` to judge.
    if (id === undefined || signal?.aborted || isSimulated(spec))
      return summarizeWithoutVerdict(spec, 'broken', reason);
    return database === undefined ? bundleBrokenTrial(directory, id, reason) : endAsBroken(database, id, reason);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#trialCounts.keys()].map((child) => child.close()));
    dropFilesOf(this);
  }

  #spawnChild(isPrivate: boolean): TrialChild {
    const { prefix, env } = isPrivate ? planPrivateNetwork() : { prefix: [], env: process.env };
    const child: TrialChild = new TaskProcess('trial-child.mjs', {
      prefix,
      env: { ...env, ORDEAL_PROJECT: projectRoot() },
      showsOutput: this.#showsOutput,
    });
    this.#trialCounts.set(child, 0);
    return child;
  }
}

function bundleBrokenTrial(directory: string, id: string, reason: Reason): TrialSummary {
  using scratch = openResultsDatabase(directory, 'write');
  const { stored: _, ...trial } = endAsBroken(scratch, id, reason);
  return { ...trial, bundle: packBundle(scratch, id).toString('base64') };
}
