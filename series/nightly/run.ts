/**
 * Executes the plan of a nightly run within its time budget. It first replays the failures that earlier runs left open.
 * Then it runs the planned items (regressions, canaries, matrix trials, and last the hunt), in sequence on this machine
 * or on the workers of a queue.
 *
 * budget.ts decides which items begin. The run continues if an item crashes. Results are published as they arrive, so
 * they survive if the run itself is killed.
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
import type { FailureHistory, TestedCode } from '../../reports/nightly/failure-history.ts';
import { selectCountedItems } from '../../reports/nightly/outcome.ts';
import { ordealVersion } from '../../runtime/compiled.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { listAncestors, projectRoot } from '../../trial/project/root.ts';
import { type Runner, withRunner } from '../runner.ts';
import { Budget, HUNG_AFTER_MS, isOptional } from './budget.ts';
import type { WorkloadDiscovery } from './discover-workloads.ts';
import { buildDiscoveryItem, keepDiscoveryFinds, listDiscoveryFailures } from './execute/discovery-finds.ts';
import { runPlanItem } from './execute/run-item.ts';
import { KnownFailures } from './failures/known-failures.ts';
import { type FailureMemory, NO_MEMORY } from './failures/memory.ts';
import { buildMissedFaultItems } from './failures/missed-faults.ts';
import { buildReplayRecord, carryOpenFailures } from './failures/open-failures.ts';
import { type FailureReplayResult, replayFailure } from './failures/replay.ts';
import { hasFailedOn, readTestedCode } from './failures/tested-code.ts';
import { buildFurtherResult, type ItemContext, type ItemOptions, type ItemResult, type OutputPaths } from './item.ts';
import { createPendingItem, type NightlyPlan, type Shard } from './plan.ts';
import { type PlanItem, storeKeyOfItem } from './plan-item.ts';
import { listFaultsBySystem } from './possible-faults.ts';
import { withoutFurtherTries } from './regression-items.ts';

/**
 * Runs items on other machines. An item must begin within its `budgetMs`. If nobody runs it, the result is a sentence
 * that says why.
 */
export interface RemoteItemRunner extends Pick<Runner, 'runExclusively'> {
  run(item: PlanItem, options: ItemOptions): Promise<readonly ItemResult[] | string>;
}

export interface NightlyRunOptions {
  readonly remote?: RemoteItemRunner | undefined;
  readonly id: string;
  /** The shard to run, or null for the whole nightly run. `plan` holds only this shard's items. */
  readonly shard: Shard | null;
  /** The configuration file that the plan came from; null if it uses the defaults. */
  readonly config: string | null;
  /** Overrides the systems named in the configuration. */
  readonly targetOverrides?: Pick<NightlyRun, 'system' | 'node' | 'workload'>;
  /** The part of the budget that loading and planning have used. */
  readonly planningMs?: number;
  /** How the workloads were chosen. */
  readonly discoveries?: readonly WorkloadDiscovery[];
  /** Default: the project's code as it is now. */
  readonly code?: TestedCode;
  readonly memory?: FailureMemory;
  readonly paths: OutputPaths;
  readonly signal: AbortSignal;
  /** Called after every change, and a last time when the nightly run ends. */
  readonly onChange: (run: NightlyRun) => void;
  readonly onProgress: (item: Pick<NightlyItem, 'id'>, text: string) => void;
}

const SENTENCE_CHARS_MAX = 3000;

/** Runs a plan and resolves with the nightly run's record, even if items failed. */
export async function executeNightlyRun(plan: NightlyPlan, options: NightlyRunOptions): Promise<NightlyRun> {
  const { shard, signal, onChange, memory = NO_MEMORY, code = readTestedCode() } = options;
  const known = new KnownFailures(memory.histories, memory.expected);
  const replayItems: NightlyItem[] = [];
  const budgetMs = Math.round(plan.budgetMs / (shard?.count ?? 1));
  const budget = new Budget(plan.items, budgetMs, options.planningMs);
  const leftOut: string[] = [];
  const createWaitingItem = (item: PlanItem): NightlyItem => ({
    ...createPendingItem(item, shard),
    systemName: plan.definitions.systems.get(item.system)?.name,
    storeKey: storeKeyOfItem(item, plan),
  });
  const items = new Map<string, NightlyItem>(plan.items.map((item) => [item.id, createWaitingItem(item)]));
  let record: NightlyRun = {
    format: 'ordeal-night 1',
    id: options.id,
    date: plan.date,
    ...(plan.simulatedDate !== undefined && { simulatedDate: plan.simulatedDate }),
    shard,
    plan: plan.hash,
    version: ordealVersion(),
    ...code,
    ...findFolderInRepository(),
    host: hostname(),
    bugs: [...plan.bugs],
    budgetMs,
    config: options.config,
    ...options.targetOverrides,
    combinations: plan.combinations,
    ...(!plan.items.some(isHunt) && { noHunt: 'off' }),
    possibleFaults: listFaultsBySystem(plan),
    ...(memory.expected.length > 0 && { expected: memory.expected }),
    startedAt: Date.now(),
    endedAt: null,
    interrupted: false,
    items: [],
  };
  const publish = (change: Partial<NightlyRun> = {}): void => {
    const unplanned = [...leftOut, ...plan.unplanned].slice(0, NIGHTLY_ITEMS_MAX);
    record = {
      ...record,
      ...change,
      ...(unplanned.length > 0 && { unplanned }),
      items: [...replayItems, ...items.values()],
    };
    onChange(record);
  };
  const updateItem = (id: string, change: Partial<NightlyItem>): void => {
    const before = items.get(id);
    if (before !== undefined) items.set(id, { ...before, ...change });
  };
  const listedFailures = new Set<string | undefined>();
  /** Adds a result for each further failure of the same trial that the run does not list yet. */
  const identifyFailures = ({ reservation, isTooShort: _, ...result }: ItemResult, replayOf?: string): ItemResult[] => {
    const primary = known.identify(result, replayOf);
    const results: ItemResult[] = [primary];
    if (primary.isExpected && reservation !== undefined) results.push(buildFurtherResult(result, reservation));
    listedFailures.add(primary.fingerprint?.id);
    for (const failure of known.identifySeparate(result)) {
      const id = failure.fingerprint?.id;
      if (listedFailures.has(id)) continue;
      listedFailures.add(id);
      results.push({ ...result, ...failure, id: `${result.id}/${id}`, measures: NOTHING_MEASURED, wallMs: 0 });
    }
    return results;
  };

  const tracker: RunTracker = {
    budget,
    leftOut,
    drop(item) {
      items.delete(item.id);
      if (item.kind === 'trial' && !item.isSpare) leftOut.push(item.cell);
      if (!isHunt(item)) return;
      if ([...items.values()].some(isHunt)) leftOut.unshift(item.title);
      else publish({ noHunt: 'no-time' });
    },
    skip: ({ id }, reason) =>
      updateItem(id, { state: 'not-run', sentence: `not run: ${reason}`.slice(0, SENTENCE_CHARS_MAX) }),
    begin({ id }) {
      updateItem(id, { state: 'running', startedAt: Date.now(), sentence: 'running' });
      publish();
      return {
        paths: { ...options.paths, date: plan.date },
        signal,
        known,
        finished: record.items.filter(({ state }) => state === 'done'),
        onProgress: (text) => options.onProgress({ id }, text),
      };
    },
    end(planned, results, wallMs) {
      if (results[0]?.isTooShort && budget.hasTested) return tracker.drop(planned);
      budget.recordEnd(planned, wallMs, results[0]?.outcome === 'pass');
      for (const result of markExpectedHunt(results.flatMap((one) => identifyFailures(one)))) {
        if (!items.has(result.id)) items.set(result.id, { ...createWaitingItem(planned), startedAt: Date.now() });
        updateItem(result.id, { wallMs: result.id === planned.id ? wallMs : null, ...result, state: 'done' });
        const isFind = result.outcome === 'violation' && (planned.kind === 'trial' || isHunt(planned));
        if (isFind && result.bundle !== null) updateItem(result.id, { isShrunk: result.original !== undefined });
      }
      publish();
    },
    recordReplay(failure, { violation, ...replayed }, wallMs) {
      const { system } = failure;
      const { id } = failure.fingerprint;
      if (replayed.isGone) known.markGone(id);
      let renamedTo: string | undefined;
      if (violation !== undefined && system !== null) {
        const { systemName, node, check } = violation.finder;
        const ran = { shard: shard?.index ?? null, startedAt: Date.now() - wallMs, wallMs };
        const isRenamed = violation.isSame && failure.fingerprint.isProvisional;
        if (isRenamed) known.forget(id);
        const results = identifyFailures(violation.result, violation.isSame && !isRenamed ? id : undefined);
        if (isRenamed && results[0]?.fingerprint?.id !== id) renamedTo = results[0]?.fingerprint?.id;
        for (const result of results)
          replayItems.push({ ...ran, ...result, kind: 'replay', state: 'done', system, systemName, node, check });
      }
      const replay = { ...buildReplayRecord(failure, replayed, memory.memoryRuns), ...(renamedTo && { renamedTo }) };
      publish({ replays: [...(record.replays ?? []), replay] });
    },
  };

  publish();
  for (const discovery of options.discoveries ?? [])
    if (listDiscoveryFailures(discovery).length > 0) await listDiscoveryFinds(discovery, plan, tracker);
  if (memory.open.length > 0)
    await withRunner({}, (runner) => runReplays(plan, tracker, { ...options, ...memory, known, runner, code }));
  await (options.remote
    ? runRemotely(plan, tracker, signal, options.remote)
    : withRunner({}, (runner) => runLocally(plan, tracker, signal, runner)));
  for (const item of buildMissedFaultItems(plan, [...items.values()])) items.set(item.id, item);
  replayItems.push(...carryOpenFailures(record, memory.open, known, options.paths));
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
  readonly budget: Budget;
  /** The planned work for which there was no time after all. */
  readonly leftOut: string[];
  /** Turns the item into a gap, whereas `skip` lists it as not run, which keeps the run from passing. */
  drop(item: PlanItem): void;
  skip(item: PlanItem, reason: string): void;
  begin(item: PlanItem): Omit<ItemOptions, 'budgetMs' | 'limitMs'>;
  end(item: PlanItem, results: readonly ItemResult[], wallMs: number): void;
  recordReplay(failure: FailureHistory, replayed: FailureReplayResult, wallMs: number): void;
}

const isHunt = ({ kind }: Pick<NightlyItem, 'kind'>): boolean => kind === 'hunt';
const INTERRUPTED = 'the nightly run was interrupted before this item started';

async function listDiscoveryFinds(
  discovery: WorkloadDiscovery,
  { definitions }: NightlyPlan,
  tracker: RunTracker,
): Promise<void> {
  const item = buildDiscoveryItem(discovery);
  const options = { ...tracker.begin(item), definitions, budgetMs: 0, limitMs: 0 };
  const store = openResultsDatabase(options.paths.store, 'write');
  const keeping = withRunner({}, (runner) => keepDiscoveryFinds(discovery, { ...options, store, runner }));
  tracker.end(item, await keeping.finally(() => store.close()), 0);
}

/** The order of replays: first those that may close a failure, and so let the run pass. */
const TURNS = { mayClose: 0, unfixed: 1, expected: 2 };
/** Expected failures get this part of the time that the other replays leave. */
const EXPECTED_SHARE = 0.25;

/** Replays are not part of the plan, which must be the same on machines with different results databases. */
async function runReplays(
  { definitions, date }: NightlyPlan,
  tracker: RunTracker,
  options: NightlyRunOptions & FailureMemory & Pick<ItemContext, 'runner' | 'known'> & { readonly code: TestedCode },
): Promise<void> {
  const { runner, remote, paths, known, code } = options;
  if (remote !== undefined) runner.runExclusively = remote.runExclusively;
  const { budget } = tracker;
  // Nobody knows yet how many workers will share the planned items.
  const reservedMs = remote === undefined ? budget.leftMs - budget.replayMs : budget.leftMs / 2;
  const database = openResultsDatabase(paths.store, 'write');
  const context = {
    ...options,
    store: database,
    definitions,
    config: options.config ?? undefined,
    paths: { ...paths, date },
  };
  const turnOf = (failure: FailureHistory): number => {
    if (known?.excuses([failure.fingerprint])) return TURNS.expected;
    return hasFailedOn(failure, code) ? TURNS.unfixed : TURNS.mayClose;
  };
  const open = options.open.toSorted((a, b) => turnOf(a) - turnOf(b));
  for (const [index, failure] of open.entries()) {
    const turn = turnOf(failure);
    const sharers = open.slice(index).filter((other) => turnOf(other) === turn).length;
    // On the code that failed, no number of replays could close an expected failure, so it gets only one.
    const share = turn !== TURNS.expected ? 1 : hasFailedOn(failure, code) ? 0 : EXPECTED_SHARE;
    const { leftMs } = budget;
    const limitMs = leftMs - reservedMs;
    const onProgress = (text: string): void => options.onProgress({ id: `replay/${failure.fingerprint.id}` }, text);
    const replayed = await replayFailure(failure, {
      ...context,
      onProgress,
      limitMs,
      budgetMs: (limitMs * share) / sharers,
    });
    tracker.recordReplay(failure, replayed, Math.round(leftMs - budget.leftMs));
  }
  database.close();
}

async function runLocally(
  { items, definitions }: NightlyPlan,
  tracker: RunTracker,
  signal: AbortSignal,
  runner: Runner,
): Promise<void> {
  const { budget } = tracker;
  for (const planned of items) {
    if (!admitItem(planned, tracker, signal)) continue;
    const startedAt = performance.now();
    const budgetMs = budget.allotMs(planned);
    const limitMs = isHunt(planned) ? budgetMs + budget.overtimeMs : planned.limitMs;
    const reduced =
      planned.kind === 'corpus' && budget.leftMs < planned.estimateMs ? withoutFurtherTries(planned) : null;
    if (reduced !== null) tracker.leftOut.push(`the further tries of ${planned.id}`);
    const context = { ...tracker.begin(planned), runner, definitions, budgetMs, limitMs };
    const results = await runPlanItem(reduced ?? planned, context);
    tracker.end(planned, results, Math.round(performance.now() - startedAt));
  }
}

/** Hands out all items at once. Then all workers hunt for the rest of the budget. */
async function runRemotely(
  { items }: NightlyPlan,
  tracker: RunTracker,
  signal: AbortSignal,
  remote: RemoteItemRunner,
): Promise<void> {
  const { budget } = tracker;
  const run = async (planned: PlanItem, budgetMs: number, limitMs: number): Promise<void> => {
    if (!admitItem(planned, tracker, signal)) return;
    const startedAt = performance.now();
    const resultsOrReason = await remote.run(planned, { ...tracker.begin(planned), budgetMs, limitMs });
    const wallMs = Math.round(performance.now() - startedAt);
    if (typeof resultsOrReason !== 'string') tracker.end(planned, resultsOrReason, wallMs);
    else if (signal.aborted) tracker.skip(planned, 'the nightly run was interrupted');
    // A job that no worker took comes back within the budget. One that comes back later has hung.
    else if (isOptional(planned) && budget.leftMs > 0) tracker.drop(planned);
    else tracker.skip(planned, resultsOrReason);
  };
  const { leftMs, huntMs } = budget;
  const latestStartMs = (item: PlanItem): number => (isOptional(item) ? leftMs - huntMs - item.estimateMs : leftMs);
  await Promise.all(
    items.filter((item) => !isHunt(item)).map((item) => run(item, latestStartMs(item), leftMs + HUNG_AFTER_MS)),
  );
  for (const hunt of items.filter(isHunt))
    await run(hunt, budget.allotMs(hunt), budget.allotMs(hunt) + budget.overtimeMs);
}

/** Returns whether the item may begin, and otherwise records why not. */
function admitItem(item: PlanItem, tracker: RunTracker, signal: AbortSignal): boolean {
  if (signal.aborted) tracker.skip(item, INTERRUPTED);
  else if (tracker.budget.admits(item)) return true;
  else if (item.kind === 'trial' && item.priority === 'required')
    tracker.skip(item, 'not enough time for all "seeds" of the matrices: raise --budget');
  else tracker.drop(item);
  return false;
}
