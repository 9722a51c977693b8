/**
 * Executes the plan of a nightly run within its time budget. It first replays the failures that earlier runs left open.
 * Then it runs the planned items (regressions, canaries, matrix trials, and last the hunt), in sequence on this machine
 * or on the workers of a queue.
 *
 * When time is short, spare trials, which only fill the budget, are dropped, and other items are recorded as not run.
 * The run continues if an item crashes. Results are published as they arrive, so they survive if the run itself is
 * killed.
 */

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import path from 'node:path';
import {
  NIGHTLY_ITEMS_MAX,
  type NightlyItem,
  type NightlyRun,
  NOTHING_MEASURED,
} from '../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import type { FailureHistory } from '../../reports/nightly/failure-history.ts';
import { selectCountedItems } from '../../reports/nightly/outcome.ts';
import { ordealVersion } from '../../runtime/compiled.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { listAncestors, projectRoot } from '../../trial/project/root.ts';
import { projectCommit } from '../../trial/provenance.ts';
import { GRACE_MS } from '../hunt/budget.ts';
import { type Runner, withRunner } from '../runner.ts';
import { runPlanItem } from './execute/run-item.ts';
import { KnownFailures } from './failures/known-failures.ts';
import { type FailureMemory, NO_MEMORY } from './failures/memory.ts';
import { type FailureReplayResult, replayFailure } from './failures/replay.ts';
import { buildVacuousResult, type ItemContext, type ItemOptions, type ItemResult, type OutputPaths } from './item.ts';
import { createPendingItem, type NightlyPlan, type Shard } from './plan.ts';
import type { PlanItem } from './plan-item.ts';
import { listFaultsBySystem } from './possible-faults.ts';

/**
 * Runs items on other machines. An item must begin within its `budgetMs`. If nobody runs it, the result is a sentence
 * that says why.
 */
export interface RemoteItemRunner extends Pick<Runner, 'runExclusively'> {
  run(item: PlanItem, options: ItemOptions): Promise<readonly ItemResult[] | string>;
}

export interface NightlyRunOptions extends Pick<NightlyRun, 'noHunt'> {
  readonly remote?: RemoteItemRunner | undefined;
  readonly id: string;
  /** The shard to run, or null for the whole nightly run. `plan` holds only this shard's items. */
  readonly shard: Shard | null;
  /** The configuration file that the plan came from; null if it uses the defaults. */
  readonly config: string | null;
  /** Overrides the systems named in the configuration. */
  readonly targetOverrides?: Pick<NightlyRun, 'system' | 'node' | 'workload'>;
  readonly memory?: FailureMemory;
  readonly paths: OutputPaths;
  readonly signal: AbortSignal;
  /** Called after every change, and a last time when the nightly run ends. */
  readonly onChange: (run: NightlyRun) => void;
  readonly onProgress: (item: Pick<NightlyItem, 'id'>, text: string) => void;
}

/** An item may run this far past the end of the budget before it is stopped. */
const OVERTIME_MS = 15_000;
/** A hunt does not start with less time than this. */
const HUNT_MS_MIN = 1000;
const REPLAY_SHARE_MAX = 0.5;
/** Within their share, replays get this much even if the plan fills the budget. */
const REPLAY_MS_MIN = 30_000;
/** The nightly run runs at most this much longer to make up for replays and slow regressions. */
const EXTENSION_MAX_MS = 60_000;
const SENTENCE_CHARS_MAX = 3000;

/** Runs a plan and resolves with the nightly run's record, even if items failed. */
export async function executeNightlyRun(plan: NightlyPlan, options: NightlyRunOptions): Promise<NightlyRun> {
  const { shard, signal, onChange, memory = NO_MEMORY } = options;
  const known = new KnownFailures(memory.histories, memory.expected);
  const failedReplays: NightlyItem[] = [];
  const budgetMs = Math.round(plan.budgetMs / (shard?.count ?? 1));
  const deadline = performance.now() + budgetMs;
  let extensionMs = 0;
  const createWaitingItem = (item: PlanItem): NightlyItem => ({
    ...createPendingItem(item, shard),
    systemName: plan.definitions.systems.get(item.system)?.name,
  });
  const items = new Map<string, NightlyItem>(plan.items.map((item) => [item.id, createWaitingItem(item)]));
  let record: NightlyRun = {
    format: 'ordeal-night 1',
    id: options.id,
    date: plan.date,
    shard,
    plan: plan.hash,
    version: ordealVersion(),
    commit: projectCommit(),
    ...findFolderInRepository(),
    host: hostname(),
    bugs: [...plan.bugs],
    budgetMs,
    config: options.config,
    ...options.targetOverrides,
    ...(plan.unplanned.length > 0 && { unplanned: plan.unplanned.slice(0, NIGHTLY_ITEMS_MAX) }),
    noHunt: options.noHunt,
    possibleFaults: listFaultsBySystem(plan),
    ...(memory.expected.length > 0 && { expected: memory.expected }),
    startedAt: Date.now(),
    endedAt: null,
    interrupted: false,
    items: [],
  };
  const publish = (change: Partial<NightlyRun> = {}): void => {
    record = { ...record, ...change, items: [...failedReplays, ...items.values()] };
    onChange(record);
  };
  const updateItem = (id: string, change: Partial<NightlyItem>): void => {
    const before = items.get(id);
    if (before !== undefined) items.set(id, { ...before, ...change });
  };
  const listedFailures = new Set<string | undefined>();
  /** Adds a result for each further failure of the same trial that the run does not list yet. */
  const identifyFailures = ({ vacuity, ...result }: ItemResult, system: string, replayOf?: string): ItemResult[] => {
    const primary = known.identify(result, system, replayOf);
    const results: ItemResult[] = [primary];
    if (primary.isExpected && vacuity !== undefined) results.push(buildVacuousResult(result, vacuity));
    listedFailures.add(primary.fingerprint?.id);
    for (const failure of known.identifySeparate(result, system)) {
      const id = failure.fingerprint?.id;
      if (listedFailures.has(id)) continue;
      listedFailures.add(id);
      results.push({ ...result, ...failure, id: `${result.id}/${id}`, measures: NOTHING_MEASURED, wallMs: 0 });
    }
    return results;
  };

  const hunts = plan.items.filter((item) => item.kind === 'hunt');
  const tracker: RunTracker = {
    leftMs: () => deadline - performance.now(),
    huntMs: budgetMs * hunts.reduce((sum, { share }) => sum + share, 0),
    drop: ({ id }) => items.delete(id),
    skip: ({ id }, reason) =>
      updateItem(id, { state: 'not-run', sentence: `not run: ${reason}`.slice(0, SENTENCE_CHARS_MAX) }),
    begin({ id }) {
      updateItem(id, { state: 'running', startedAt: Date.now(), sentence: 'running' });
      publish();
      return {
        paths: { ...options.paths, date: plan.date },
        signal,
        known,
        onProgress: (text) => options.onProgress({ id }, text),
      };
    },
    leftMsFor(item) {
      const leftMs = tracker.leftMs();
      const extended = leftMs + Math.min(extensionMs, EXTENSION_MAX_MS);
      if (item.kind !== 'hunt') return isSpare(item) ? leftMs : extended;
      const huntsLeft = hunts.length - hunts.indexOf(item);
      // A hunt that overran, as by finishing a slow trial, must not starve the next one.
      const availableMs = item === hunts[0] ? extended : Math.max(extended, leftMs + OVERTIME_MS);
      return Math.max(leftMs / huntsLeft, Math.min(availableMs, budgetMs * item.share));
    },
    end(planned, results, wallMs) {
      if (planned.kind === 'corpus') extensionMs += Math.max(0, wallMs - planned.estimateMs);
      for (const result of markExpectedHunt(results.flatMap((one) => identifyFailures(one, planned.system)))) {
        if (!items.has(result.id)) items.set(result.id, { ...createWaitingItem(planned), startedAt: Date.now() });
        updateItem(result.id, { wallMs: result.id === planned.id ? wallMs : null, ...result, state: 'done' });
      }
      publish();
    },
    recordReplay({ fingerprint: { id }, system }, { violation, ...replayed }, wallMs) {
      extensionMs += wallMs;
      if (replayed.isGone) known.markGone(id);
      if (violation !== undefined && system !== null) {
        const { systemName, node, check } = violation.finder;
        const ran = { shard: shard?.index ?? null, startedAt: Date.now() - wallMs, wallMs };
        for (const result of identifyFailures(violation.result, system, violation.isSame ? id : undefined))
          failedReplays.push({ ...ran, ...result, kind: 'replay', state: 'done', system, systemName, node, check });
      }
      publish({ replays: [...(record.replays ?? []), { failure: id, ...replayed }] });
    },
  };

  publish();
  if (memory.open.length > 0)
    await withRunner({}, (runner) =>
      runReplays(plan, tracker, { ...options, ...memory, known, runner, commit: record.commit }),
    );
  await (options.remote
    ? runRemotely(plan, tracker, signal, options.remote)
    : withRunner({}, (runner) => runLocally(plan, tracker, signal, runner)));
  publish({ endedAt: Date.now(), interrupted: signal.aborted });
  return record;
}

function findFolderInRepository(): Pick<NightlyRun, 'folder'> {
  const root = projectRoot();
  const top = listAncestors(root).find((folder) => existsSync(path.join(folder, '.git'))) ?? root;
  return top === root ? {} : { folder: relativePath(top, root) };
}

/** A hunt returns its own result and one for each failure. Its own violation is expected if all those failures are. */
function markExpectedHunt(results: readonly ItemResult[]): readonly ItemResult[] {
  const finds = selectCountedItems(results);
  const isExpected = finds.length > 0 && finds.every((find) => find.isExpected);
  return isExpected ? results.map((result) => ({ ...result, isExpected })) : results;
}

/** Tracks the remaining time, and updates the run's record as items start and end. */
interface RunTracker {
  leftMs(): number;
  /** The time left, plus what replays and slow regressions have taken from the planned items. Hunts divide it. */
  leftMsFor(item: PlanItem): number;
  /** The time that spare trials must leave to the hunt. */
  readonly huntMs: number;
  /** Removes the item from the record, whereas `skip` lists it as not run. */
  drop(item: PlanItem): void;
  skip(item: PlanItem, reason: string): void;
  begin(item: PlanItem): Omit<ItemOptions, 'budgetMs' | 'limitMs'>;
  end(item: PlanItem, results: readonly ItemResult[], wallMs: number): void;
  recordReplay(failure: FailureHistory, replayed: FailureReplayResult, wallMs: number): void;
}

const isSpare = (item: PlanItem): boolean => item.kind === 'trial' && item.isSpare;
const INTERRUPTED = 'the nightly run was interrupted before this item started';

/**
 * Replays are not part of the plan, which must be the same on machines with different results databases. They take
 * their time from spare trials and from half of the hunt.
 */
async function runReplays(
  { items, definitions, date }: NightlyPlan,
  tracker: RunTracker,
  options: NightlyRunOptions & FailureMemory & Pick<NightlyRun, 'commit'> & Pick<ItemContext, 'runner' | 'known'>,
): Promise<void> {
  const { open, runner, remote, paths, signal } = options;
  if (remote !== undefined) runner.runExclusively = remote.runExclusively;
  const plannedMs = items.reduce((sum, item) => sum + (isSpare(item) ? 0 : item.estimateMs), 0);
  // Nobody knows yet how many workers will share the planned items.
  const neededMs = remote === undefined ? plannedMs : Math.min(plannedMs, tracker.leftMs() / 2);
  const marginMs = Math.max(tracker.huntMs / 2, GRACE_MS);
  const freeMs = Math.max(tracker.leftMs() - neededMs - marginMs, REPLAY_MS_MIN);
  const reservedMs = tracker.leftMs() - Math.min(freeMs, tracker.leftMs() * REPLAY_SHARE_MAX);
  const database = openResultsDatabase(paths.store, 'write');
  const context = {
    ...options,
    store: database,
    definitions,
    config: options.config ?? undefined,
    paths: { ...paths, date },
  };
  for (const [index, failure] of open.entries()) {
    if (signal.aborted) break;
    const leftMs = tracker.leftMs();
    const limitMs = leftMs - reservedMs;
    const onProgress = (text: string): void => options.onProgress({ id: `replay/${failure.fingerprint.id}` }, text);
    const replayed = await replayFailure(failure, {
      ...context,
      onProgress,
      limitMs,
      budgetMs: limitMs / (open.length - index),
    });
    tracker.recordReplay(failure, replayed, Math.round(leftMs - tracker.leftMs()));
  }
  database.close();
}

async function runLocally(
  { items, definitions }: NightlyPlan,
  tracker: RunTracker,
  signal: AbortSignal,
  runner: Runner,
): Promise<void> {
  /** The latest duration of each kind of item, by the hash of what it tests. */
  const tookMs = new Map<string, number>();
  for (const planned of items) {
    const leftMs = tracker.leftMsFor(planned);
    const startedAt = performance.now();
    if (isSpare(planned) && leftMs < tracker.huntMs + Math.max(planned.estimateMs, tookMs.get(planned.check) ?? 0)) {
      tracker.drop(planned);
      continue;
    }
    const reason = signal.aborted ? INTERRUPTED : whyNoTime(planned, leftMs);
    if (reason !== null) {
      tracker.skip(planned, reason);
      continue;
    }
    const limitMs = Math.min(planned.limitMs, leftMs + OVERTIME_MS);
    const results = await runPlanItem(planned, {
      ...tracker.begin(planned),
      runner,
      definitions,
      budgetMs: leftMs,
      limitMs,
    });
    const wallMs = Math.round(performance.now() - startedAt);
    tookMs.set(planned.check, wallMs);
    tracker.end(planned, results, wallMs);
  }
}

/** Hands out all items at once. Then all workers hunt for the rest of the budget. */
async function runRemotely(
  { items }: NightlyPlan,
  tracker: RunTracker,
  signal: AbortSignal,
  remote: RemoteItemRunner,
): Promise<void> {
  const run = async (planned: PlanItem): Promise<void> => {
    const leftMs = tracker.leftMsFor(planned);
    const startedAt = performance.now();
    const budgetMs = isSpare(planned) ? leftMs - tracker.huntMs - planned.estimateMs : leftMs;
    const reason = signal.aborted ? INTERRUPTED : whyNoTime(planned, leftMs);
    const resultsOrReason =
      reason ?? (await remote.run(planned, { ...tracker.begin(planned), budgetMs, limitMs: leftMs + OVERTIME_MS }));
    if (typeof resultsOrReason !== 'string')
      tracker.end(planned, resultsOrReason, Math.round(performance.now() - startedAt));
    else if (isSpare(planned) && tracker.huntMs > 0) tracker.drop(planned);
    else tracker.skip(planned, signal.aborted ? 'the nightly run was interrupted' : resultsOrReason);
  };
  await Promise.all(items.filter(({ kind }) => kind !== 'hunt').map(run));
  for (const hunt of items.filter(({ kind }) => kind === 'hunt')) await run(hunt);
}

/** Returns the reason to skip an item for lack of time, or null if it can start. Canaries always run. */
function whyNoTime(item: PlanItem, leftMs: number): string | null {
  // A regression begins with its recorded trial, which may fail long before the estimate is over.
  if (item.kind === 'corpus' && leftMs > 0) return null;
  const neededMs =
    item.kind === 'hunt' ? HUNT_MS_MIN : item.kind === 'canary' ? Number.NEGATIVE_INFINITY : item.estimateMs;
  if (leftMs >= neededMs) return null;
  return `not enough time: ${Math.max(0, Math.floor(leftMs / 1000))} s left, about ${Math.ceil(neededMs / 1000)} s needed`;
}
