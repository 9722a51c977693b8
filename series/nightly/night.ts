/**
 * Replays the open failures, and then runs a night's planned items within the budget: in sequence on this machine, or
 * on a queue. The night continues even if an item crashes. Results are written as they arrive, so they survive if the
 * night itself is killed.
 */

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import path from 'node:path';
import { NIGHTLY_ITEMS_MAX, type NightlyItem, type NightlyRun } from '../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import type { FailureHistory } from '../../reports/nightly/failure-history.ts';
import { selectCountedItems } from '../../reports/nightly/outcome.ts';
import { ordealVersion } from '../../runtime/compiled.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { listAncestors, projectRoot } from '../../trial/project/root.ts';
import { projectCommit } from '../../trial/provenance.ts';
import { GRACE_MS } from '../hunt/budget.ts';
import { type Runner, withRunner } from '../runner.ts';
import { doItem } from './do-item.ts';
import { KnownFailures } from './failures/known-failures.ts';
import { type FailureMemory, NO_MEMORY } from './failures/memory.ts';
import { type Replayed, replay } from './failures/replay.ts';
import type { ItemOptions, ItemResult, Places } from './item.ts';
import { type Plan, type Shard, unrun } from './plan.ts';
import type { PlanItem } from './plan-item.ts';
import { possibleFaultsOf } from './possible-faults.ts';

/**
 * Runs items on other machines. An item must begin within its `budgetMs`. If nobody runs it, the result is a sentence
 * that says why.
 */
export interface Remote extends Pick<Runner, 'inTurn'> {
  run(item: PlanItem, options: ItemOptions): Promise<readonly ItemResult[] | string>;
}

export interface NightOptions extends Pick<NightlyRun, 'noHunt'> {
  readonly remote?: Remote | undefined;
  readonly id: string;
  /** The shard to run, or null for the whole night. `plan` holds only this shard's items. */
  readonly shard: Shard | null;
  /** The configuration file that the plan came from; null if it uses the defaults. */
  readonly config: string | null;
  /** Overrides the systems named in the configuration. */
  readonly own?: Pick<NightlyRun, 'system' | 'node' | 'workload'>;
  readonly memory?: FailureMemory;
  readonly places: Places;
  readonly signal: AbortSignal;
  /** Called after every change, and a last time when the night ends. */
  readonly onChange: (night: NightlyRun) => void;
  readonly onProgress: (item: Pick<NightlyItem, 'id'>, text: string) => void;
}

/** An item may run this far past the end of the budget before it is stopped. */
const OVERTIME_MS = 15_000;
/** A hunt does not start with less time than this. */
const HUNT_MS_MIN = 1000;
const REPLAY_SHARE_MAX = 0.5;
/** Within their share, replays get this much even if the plan fills the budget. */
const REPLAY_MS_MIN = 30_000;
/** The night runs at most this much longer to make up for replays and slow regressions. */
const OWED_MS_MAX = 60_000;
const SENTENCE_CHARS_MAX = 3000;

/** Runs a plan and resolves with the night's record, even if items failed. */
export async function runNight(plan: Plan, options: NightOptions): Promise<NightlyRun> {
  const { shard, signal, onChange, memory = NO_MEMORY } = options;
  const known = new KnownFailures(memory.histories, memory.expected);
  const failedReplays: NightlyItem[] = [];
  const budgetMs = Math.round(plan.budgetMs / (shard?.count ?? 1));
  const deadline = performance.now() + budgetMs;
  let owedMs = 0;
  const waiting = (item: PlanItem): NightlyItem => ({
    ...unrun(item, shard),
    systemName: plan.definitions.systems.get(item.system)?.name,
  });
  const items = new Map<string, NightlyItem>(plan.items.map((item) => [item.id, waiting(item)]));
  let night: NightlyRun = {
    format: 'ordeal-night 1',
    id: options.id,
    date: plan.date,
    shard,
    plan: plan.hash,
    version: ordealVersion(),
    commit: projectCommit(),
    ...folderInRepository(),
    host: hostname(),
    bugs: [...plan.bugs],
    budgetMs,
    config: options.config,
    ...options.own,
    ...(plan.unplanned.length > 0 && { unplanned: plan.unplanned.slice(0, NIGHTLY_ITEMS_MAX) }),
    noHunt: options.noHunt,
    possibleFaults: possibleFaultsOf(plan),
    ...(memory.expected.length > 0 && { expected: memory.expected }),
    startedAt: Date.now(),
    endedAt: null,
    interrupted: false,
    items: [],
  };
  const publish = (change: Partial<NightlyRun> = {}): void => {
    night = { ...night, ...change, items: [...failedReplays, ...items.values()] };
    onChange(night);
  };
  const set = (id: string, change: Partial<NightlyItem>): void => {
    const before = items.get(id);
    if (before !== undefined) items.set(id, { ...before, ...change });
  };

  const running: Running = {
    leftMs: () => deadline - performance.now(),
    huntMs: budgetMs * (plan.items.find((item) => item.kind === 'hunt')?.share ?? 0),
    drop: ({ id }) => items.delete(id),
    skip: ({ id }, reason) =>
      set(id, { state: 'not-run', sentence: `not run: ${reason}`.slice(0, SENTENCE_CHARS_MAX) }),
    begin({ id }) {
      set(id, { state: 'running', startedAt: Date.now(), sentence: 'running' });
      publish();
      return {
        places: { ...options.places, date: plan.date },
        signal,
        known,
        onProgress: (text) => options.onProgress({ id }, text),
      };
    },
    leftMsFor(item) {
      const left = running.leftMs();
      const extended = left + Math.min(owedMs, OWED_MS_MAX);
      if (item.kind === 'hunt') return Math.max(left, Math.min(extended, running.huntMs));
      return isSpare(item) ? left : extended;
    },
    end(planned, results, wallMs) {
      if (planned.kind === 'corpus') owedMs += Math.max(0, wallMs - planned.estimateMs);
      for (const result of withExpectedHunt(results.map((one) => known.identify(one, planned.system)))) {
        if (!items.has(result.id)) items.set(result.id, { ...waiting(planned), startedAt: Date.now() });
        set(result.id, { wallMs: result.id === planned.id ? wallMs : null, ...result, state: 'done' });
      }
      publish();
    },
    replayed({ fingerprint: { id }, system }, { violation, ...replayed }, wallMs) {
      owedMs += wallMs;
      if (replayed.isGone) known.markGone(id);
      if (violation !== undefined && system !== null) {
        const { systemName, node, check } = violation.finder;
        const result = known.identify(violation.result, system, violation.isSame ? id : undefined);
        const ran = { shard: shard?.index ?? null, startedAt: Date.now() - wallMs, wallMs };
        failedReplays.push({ ...result, ...ran, kind: 'replay', state: 'done', system, systemName, node, check });
      }
      publish({ replays: [...(night.replays ?? []), { failure: id, ...replayed }] });
    },
  };

  publish();
  if (memory.open.length > 0)
    await withRunner({}, (runner) =>
      runReplays(plan, running, { ...options, ...memory, runner, commit: night.commit }),
    );
  await (options.remote
    ? runRemotely(plan, running, signal, options.remote)
    : withRunner({}, (runner) => runHere(plan, running, signal, runner)));
  publish({ endedAt: Date.now(), interrupted: signal.aborted });
  return night;
}

function folderInRepository(): Pick<NightlyRun, 'folder'> {
  const root = projectRoot();
  const top = listAncestors(root).find((folder) => existsSync(path.join(folder, '.git'))) ?? root;
  return top === root ? {} : { folder: relativePath(top, root) };
}

/** A hunt fails through its finds, so its violation is expected if all of theirs are. */
function withExpectedHunt(results: readonly ItemResult[]): readonly ItemResult[] {
  const finds = selectCountedItems(results);
  const isExpected = finds.length > 0 && finds.every((find) => find.isExpected);
  return isExpected ? results.map((result) => ({ ...result, isExpected })) : results;
}

/** A night's clock, and the changes to its record. */
interface Running {
  leftMs(): number;
  /** The time left, plus what replays and slow regressions have taken from the planned items. */
  leftMsFor(item: PlanItem): number;
  /** The time that spare trials must leave to the hunt. */
  readonly huntMs: number;
  drop(item: PlanItem): void;
  skip(item: PlanItem, reason: string): void;
  begin(item: PlanItem): Omit<ItemOptions, 'budgetMs' | 'limitMs'>;
  end(item: PlanItem, results: readonly ItemResult[], wallMs: number): void;
  replayed(failure: FailureHistory, replayed: Replayed, wallMs: number): void;
}

const isSpare = (item: PlanItem): boolean => item.kind === 'trial' && item.isSpare;
const INTERRUPTED = 'the night was interrupted before this item started';

/**
 * Replays are no part of the plan, which must be the same on machines with other stores. They take their time from
 * spare trials and from half of the hunt.
 */
async function runReplays(
  { items, definitions, date }: Plan,
  night: Running,
  options: NightOptions & FailureMemory & Pick<NightlyRun, 'commit'> & { readonly runner: Runner },
): Promise<void> {
  const { open, runner, remote, places, signal } = options;
  if (remote !== undefined) runner.inTurn = remote.inTurn;
  const plannedMs = items.reduce((sum, item) => sum + (isSpare(item) ? 0 : item.estimateMs), 0);
  // Nobody knows yet how many workers will share the planned items.
  const neededMs = remote === undefined ? plannedMs : Math.min(plannedMs, night.leftMs() / 2);
  const marginMs = Math.max(night.huntMs / 2, GRACE_MS);
  const freeMs = Math.max(night.leftMs() - neededMs - marginMs, REPLAY_MS_MIN);
  const reservedMs = night.leftMs() - Math.min(freeMs, night.leftMs() * REPLAY_SHARE_MAX);
  const store = openResultsDatabase(places.store, 'write');
  const context = { ...options, store, definitions, config: options.config ?? undefined, places: { ...places, date } };
  for (const [at, failure] of open.entries()) {
    if (signal.aborted) break;
    const left = night.leftMs();
    const limitMs = left - reservedMs;
    const onProgress = (text: string): void => options.onProgress({ id: `replay/${failure.fingerprint.id}` }, text);
    const replayed = await replay(failure, { ...context, onProgress, limitMs, budgetMs: limitMs / (open.length - at) });
    night.replayed(failure, replayed, Math.round(left - night.leftMs()));
  }
  store.close();
}

async function runHere(
  { items, definitions }: Plan,
  night: Running,
  signal: AbortSignal,
  runner: Runner,
): Promise<void> {
  /** How long each check took last time. */
  const tookMs = new Map<string, number>();
  for (const planned of items) {
    const left = night.leftMsFor(planned);
    const began = performance.now();
    if (isSpare(planned) && left < night.huntMs + Math.max(planned.estimateMs, tookMs.get(planned.check) ?? 0)) {
      night.drop(planned);
      continue;
    }
    const reason = signal.aborted ? INTERRUPTED : noTimeFor(planned, left);
    if (reason !== null) {
      night.skip(planned, reason);
      continue;
    }
    const limitMs = Math.min(planned.limitMs, left + OVERTIME_MS);
    const results = await doItem(planned, { ...night.begin(planned), runner, definitions, budgetMs: left, limitMs });
    const wallMs = Math.round(performance.now() - began);
    tookMs.set(planned.check, wallMs);
    night.end(planned, results, wallMs);
  }
}

/** Hands out all items at once. Then all workers hunt for the rest of the budget. */
async function runRemotely({ items }: Plan, night: Running, signal: AbortSignal, remote: Remote): Promise<void> {
  const run = async (planned: PlanItem): Promise<void> => {
    const left = night.leftMsFor(planned);
    const began = performance.now();
    const budgetMs = isSpare(planned) ? left - night.huntMs - planned.estimateMs : left;
    const reason = signal.aborted ? INTERRUPTED : noTimeFor(planned, left);
    const done =
      reason ?? (await remote.run(planned, { ...night.begin(planned), budgetMs, limitMs: left + OVERTIME_MS }));
    if (typeof done !== 'string') night.end(planned, done, Math.round(performance.now() - began));
    else if (isSpare(planned) && night.huntMs > 0) night.drop(planned);
    else night.skip(planned, signal.aborted ? 'the night was interrupted' : done);
  };
  await Promise.all(items.filter(({ kind }) => kind !== 'hunt').map(run));
  await Promise.all(items.filter(({ kind }) => kind === 'hunt').map(run));
}

/** Returns the reason to skip an item for lack of time, or null if it can start. Canaries always run. */
function noTimeFor(item: PlanItem, leftMs: number): string | null {
  const needed =
    item.kind === 'hunt' ? HUNT_MS_MIN : item.kind === 'canary' ? Number.NEGATIVE_INFINITY : item.estimateMs;
  if (leftMs >= needed) return null;
  return `not enough time: ${Math.max(0, Math.floor(leftMs / 1000))} s left, about ${Math.ceil(needed / 1000)} s needed`;
}
