/**
 * Executes the plan of a nightly run within its time budget. It first replays the failures that earlier runs left open.
 * Then it runs the planned items (regressions, canaries, matrix trials, and last the hunt), in sequence on this machine
 * or on the workers of a queue.
 *
 * budget.ts decides which items begin. The run continues if an item crashes. Results are published as they arrive, so
 * they survive if the run itself is killed.
 */

import { hostname } from 'node:os';
import { isCarried, NIGHTLY_ITEMS_MAX, type NightlyItem, type NightlyRun } from '../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import type { TestedCode } from '../../reports/nightly/failure-history.ts';
import { ordealVersion } from '../../runtime/compiled.ts';
import type { ListedFailure } from '../failure/list.ts';
import { FailureList } from '../failure/list.ts';
import { hasFailedOn, readTestedCode } from '../failure/tested-code.ts';
import { type Runner, withRunner } from '../runner.ts';
import { Budget, HUNG_AFTER_MS, isOptional } from './budget.ts';
import type { WorkloadDiscovery } from './discover-workloads.ts';
import { buildDiscoveryItem, keepDiscoveryFinds, listDiscoveryFailures } from './execute/discovery-finds.ts';
import { runPlanItem } from './execute/run-item.ts';
import { compareByRate } from './failures/closing.ts';
import { createNightlySource, type FailureMemory, NO_MEMORY, rememberReplay } from './failures/memory.ts';
import { buildMissedFaultItems } from './failures/missed-faults.ts';
import { buildCarriedItem, carryOpenFailures, exportCarriedItems } from './failures/open-failures.ts';
import { type FailureReplayResult, replayFailure } from './failures/replay.ts';
import { buildFurtherResult, type ItemContext, type ItemOptions, type ItemResult, type OutputPaths } from './item.ts';
import { createPendingItem, type NightlyPlan, type Shard } from './plan.ts';
import { itemTargetOf, type PlanItem, storeKeyOfItem } from './plan-item.ts';
import { listFaultsBySystem } from './possible-faults.ts';
import { withoutFurtherTries } from './regression-items.ts';

/**
 * Runs items on other machines. An item must begin within its `budgetMs`. If nobody runs it, the result is a sentence
 * that says why.
 */
export interface RemoteItemRunner extends Pick<Runner, 'runExclusively'> {
  run(item: PlanItem, options: ItemOptions): Promise<readonly ItemResult[] | string>;
}

export interface NightlyRunOptions extends Pick<ItemOptions, 'threads'> {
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
  const { shard, signal, threads, onChange, memory = NO_MEMORY, code = readTestedCode() } = options;
  const settings = { config: options.config, ...options.targetOverrides, expected: memory.expected };
  const source = createNightlySource(options.paths.store, settings);
  const paths = { ...options.paths, date: plan.date, config: options.config };
  using database = openResultsDatabase(paths.store, 'write');
  /** The items of each failed trial, by the id of the first. Those of replays come first, so they are kept apart. */
  const found = { replayed: new Map<string, NightlyItem[]>(), planned: new Map<string, NightlyItem[]>() };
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
  const publish = (change: Partial<NightlyRun> = {}, exportCarried = (carried: NightlyItem[]) => carried): void => {
    const unplanned = [...leftOut, ...plan.unplanned].slice(0, NIGHTLY_ITEMS_MAX);
    const planned = [...items.values()].flatMap((item) => found.planned.get(item.id) ?? item);
    const further = [...found.planned].flatMap(([id, ofTrial]) => (items.has(id) ? [] : ofTrial));
    const replayed = [...found.replayed.values()].flat();
    const seen = { ...record, ...change, items: withoutRepeatedFailures([...replayed, ...planned, ...further]) };
    const carried = exportCarried(carryOpenFailures(seen, memory.open));
    record = {
      ...seen,
      ...(unplanned.length > 0 && { unplanned }),
      items: seen.items.toSpliced(seen.items.findLastIndex(({ kind }) => kind === 'replay') + 1, 0, ...carried),
    };
    onChange(record);
  };
  const updateItem = (id: string, change: Partial<NightlyItem>): void => {
    const before = items.get(id);
    if (before !== undefined) items.set(id, { ...before, ...change });
  };
  const startItem = (id: string, onFound: NonNullable<ItemOptions['onFound']>) => ({
    paths,
    signal,
    source,
    threads,
    runStartedAt: record.startedAt,
    isShard: shard !== null,
    finished: record.items.filter((item) => item.state === 'done' && !isCarried(item)),
    onProgress: (text: string) => options.onProgress({ id }, text),
    onFound,
  });
  const toItems = (base: NightlyItem, results: readonly ItemResult[]): NightlyItem[] =>
    results.flatMap(({ reservation, isTooShort: _, ...result }, rank) => {
      const isFind =
        result.outcome === 'violation' && (base.kind === 'trial' || isHunt(base)) && result.bundle !== null;
      const item = {
        ...base,
        ...result,
        ...(rank > 0 && { wallMs: 0 }),
        ...(isFind && { isShrunk: result.original !== undefined }),
      };
      const reserved =
        result.isExpected && reservation ? [{ ...base, ...buildFurtherResult(result, reservation) }] : [];
      return [item, ...reserved].map((one) => ({ ...one, state: 'done' as const }));
    });
  const startedItem = (planned: PlanItem): NightlyItem => ({
    ...createWaitingItem(planned),
    startedAt: items.get(planned.id)?.startedAt ?? Date.now(),
  });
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
    begin(planned) {
      updateItem(planned.id, { state: 'running', startedAt: Date.now(), sentence: 'running' });
      publish();
      return startItem(planned.id, (id, results) => {
        found.planned.set(id, toItems(startedItem(planned), results));
        publish();
      });
    },
    end(planned, results, wallMs) {
      if (results[0]?.isTooShort && budget.hasTested) return tracker.drop(planned);
      budget.recordEnd(planned, wallMs, results[0]?.outcome === 'pass');
      // An error after a failure was published must not take its place.
      const earlier = results[0]?.symptoms ? [] : (found.planned.get(planned.id) ?? []);
      const ended = toItems({ ...startedItem(planned), wallMs }, results);
      if (results[0] !== undefined)
        found.planned.set(results[0].id, [
          ...earlier,
          ...ended.map((item) => (earlier.length > 0 ? { ...item, id: `${item.id}/error` } : item)),
        ]);
      publish();
    },
    async replay(listed, run) {
      const startedAt = Date.now();
      const { lastSeen: _, isExpected: __, finding: ___, ...carried } = buildCarriedItem(record, listed, undefined);
      const base = { ...carried, startedAt };
      const show = (id: string, results: readonly ItemResult[]): void => {
        found.replayed.set(id, toItems({ ...base, wallMs: Date.now() - startedAt }, results));
        publish();
      };
      const { replay, results } = await run({ ...startItem(`replay/${listed.id}`, show), store: database });
      // Only the merge of all shards is remembered.
      const counted =
        shard === null ? rememberReplay(new FailureList(database), listed, replay, record, memory.earlier) : replay;
      record = { ...record, replays: [...(record.replays ?? []), counted] };
      if (results[0] === undefined) publish();
      else show(results[0].id, results);
    },
  };

  publish();
  for (const discovery of options.discoveries ?? [])
    if (listDiscoveryFailures(discovery).length > 0) await listDiscoveryFinds(discovery, plan, tracker);
  if (memory.open.length > 0)
    await withRunner({ max: threads }, (runner) =>
      runReplays(plan, tracker, { ...options, ...memory, source, runner, code }),
    );
  await (options.remote
    ? runRemotely(plan, tracker, signal, options.remote)
    : withRunner({ max: threads }, (runner) => runLocally(plan, tracker, signal, runner)));
  publish();
  for (const item of buildMissedFaultItems(plan, record.items)) items.set(item.id, item);
  publish({ endedAt: Date.now(), interrupted: signal.aborted }, (carried) =>
    exportCarriedItems(carried, { store: database, paths }),
  );
  return record;
}

/** A trial's further failure needs no item if the run lists it already. */
function withoutRepeatedFailures(items: readonly NightlyItem[]): NightlyItem[] {
  const listed = new Set<string | undefined>();
  return items.filter(({ id, fingerprint, kind }) => {
    const isFurther = id.endsWith(`/${fingerprint?.id}`) && (kind !== 'replay' || id !== `replay/${fingerprint?.id}`);
    const isRepeated = isFurther && listed.has(fingerprint?.id);
    listed.add(fingerprint?.id);
    return !isRepeated;
  });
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
  replay(
    listed: ListedFailure,
    run: (
      options: Omit<ItemOptions, 'budgetMs' | 'limitMs'> & Pick<ItemContext, 'store'>,
    ) => Promise<FailureReplayResult>,
  ): Promise<void>;
}

const isHunt = ({ kind }: Pick<NightlyItem, 'kind'>): boolean => kind === 'hunt';
const INTERRUPTED = 'the nightly run was interrupted before this item started';

async function listDiscoveryFinds(
  discovery: WorkloadDiscovery,
  { definitions }: NightlyPlan,
  tracker: RunTracker,
): Promise<void> {
  const item = buildDiscoveryItem(discovery);
  const options = { ...tracker.begin(item), definitions, budgetMs: 0, limitMs: Math.max(0, tracker.budget.leftMs) / 2 };
  const store = openResultsDatabase(options.paths.store, 'write');
  const keeping = withRunner({ max: options.threads }, (runner) =>
    keepDiscoveryFinds(discovery, { ...options, store, runner }),
  );
  tracker.end(item, await keeping.finally(() => store.close()), 0);
}

/** The order of replays: first those that may close a failure, and so let the run pass. */
const TURNS = { mayClose: 0, unfixed: 1, expected: 2 };
/** Expected failures get this part of the time that the other replays leave. */
const EXPECTED_SHARE = 0.25;

/** Replays are not part of the plan, which must be the same on machines with different results databases. */
async function runReplays(
  { definitions, items }: NightlyPlan,
  tracker: RunTracker,
  options: NightlyRunOptions & FailureMemory & Pick<ItemContext, 'runner' | 'source'> & { readonly code: TestedCode },
): Promise<void> {
  const { runner, remote, source, code } = options;
  if (remote !== undefined) runner.runExclusively = remote.runExclusively;
  const { budget } = tracker;
  // Nobody knows yet how many workers will share the planned items.
  const reservedMs = remote === undefined ? budget.leftMs - budget.replayMs : budget.leftMs / 2;
  const stores = items.flatMap((item) => (item.kind === 'trial' || item.kind === 'hunt' ? itemTargetOf(item) : []));
  const [onlyStore, ...others] = new Map(
    stores.map(({ system, options }) => {
      const store = system === 'maelstrom' ? { node: String(options?.node) } : { system };
      return [JSON.stringify(store), store];
    }),
  ).values();
  const context = {
    runner,
    code,
    definitions,
    config: options.config ?? undefined,
    ...(others.length === 0 && { onlyStore }),
  };
  const turnOf = (failure: ListedFailure): number => {
    if (source.expected?.has(failure.id)) return TURNS.expected;
    return hasFailedOn(failure, code) ? TURNS.unfixed : TURNS.mayClose;
  };
  const open = options.open.toSorted((a, b) => turnOf(a) - turnOf(b) || compareByRate(a, b));
  for (const [index, failure] of open.entries()) {
    const turn = turnOf(failure);
    const sharers = open.slice(index).filter((other) => turnOf(other) === turn).length;
    // On the code that failed, no number of replays could close an expected failure, so it gets only one.
    const share = turn !== TURNS.expected ? 1 : hasFailedOn(failure, code) ? 0 : EXPECTED_SHARE;
    const limitMs = budget.leftMs - reservedMs;
    const limits = { limitMs, budgetMs: (limitMs * share) / sharers };
    await tracker.replay(failure, (item) => replayFailure(failure, { ...item, ...context, ...limits }));
  }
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
    if (reduced !== null) tracker.leftOut.push(`the further replays of ${planned.id}`);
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
