/**
 * Merges the shards of a nightly run, which ran on separate machines, into one record, and collects their reports and
 * bundles in one directory. A missing or unfinished shard counts as broken, because it might have found a failure.
 */

import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isBundle, readBundle, verifyBundle } from '../../history/bundle/bundle.ts';
import { because } from '../../history/reasons/reason.ts';
import {
  type Fingerprint,
  isCarried,
  NIGHTLY_ITEM_KINDS,
  type NightlyItem,
  type NightlyRun,
  NOTHING_MEASURED,
} from '../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { StoreError } from '../../history/store/store-error.ts';
import { rankExamples } from '../../reports/nightly/failure-history.ts';
import { buildItemReproCommand } from '../../reports/nightly/outcome.ts';
import { ordealVersion } from '../../runtime/compiled.ts';
import { InputError } from '../../trial/input-error.ts';
import { requireValidVerdict } from '../../trial/stored.ts';
import type { Failure } from '../failure/failure.ts';
import { codeSchema, describeNamedFailure, withFingerprint } from '../failure/failure.ts';
import type { Sighting } from '../failure/list.ts';
import { FailureList } from '../failure/list.ts';
import { readFailureFile } from '../failure/load.ts';
import { createCommandSource } from '../failure/source.ts';
import { readTrialFailure, saveTrialFailure } from '../failure/stored.ts';
import { listTrial, updateFailureList } from '../failure/update-list.ts';
import { fingerprintOfReason } from '../identity/fingerprint.ts';
import { RESULT_FILE, readNightlyRun } from '../night-result.ts';
import { createNightlySource } from './failures/memory.ts';
import type { OutputPaths } from './item.ts';
import { INDEX_FROM_REPORT } from './out-directory.ts';

const PROBLEM_CHARS_MAX = 1000;

export interface ShardResult {
  readonly directory: string;
  readonly run: NightlyRun;
}

export interface Shards {
  /** Sorted by shard index. */
  readonly results: readonly ShardResult[];
  /** An error message for each unreadable result. */
  readonly damaged: readonly string[];
  /** How many shards the nightly run has. */
  readonly count: number;
}

/**
 * Reads the shards' results and reports any that are damaged. Skips directories without a result, since a machine may
 * die before writing one. `count` is the expected number of shards, if known. Throws InputError if the results belong
 * to different nightly runs, or if there are no results and `count` is null.
 */
export function readShards(directories: readonly string[], count: number | null = null): Shards {
  const damaged: string[] = [];
  const results = directories.flatMap((directory) => {
    const runOrError = readNightlyRun(directory);
    if (typeof runOrError === 'string') damaged.push(runOrError);
    return runOrError === null || typeof runOrError === 'string' ? [] : [{ directory, run: runOrError }];
  });
  requireSameRun(results, count);
  const shardCount = results[0]?.run.shard?.count ?? count;
  if (shardCount === null && damaged.length === 0)
    throw new InputError(
      `there is no ${RESULT_FILE} in ${directories.join(', ')}: give the --out directories of \`ordeal nightly --shard\`, ` +
        'and add --shards N to get a result even if all shards are missing',
    );
  results.sort((a, b) => (a.run.shard?.index ?? 0) - (b.run.shard?.index ?? 0));
  return { results, damaged, count: shardCount ?? directories.length };
}

/** Throws InputError if the shards do not belong to the same nightly run. */
function requireSameRun(shards: readonly ShardResult[], count: number | null): void {
  const [first] = shards;
  if (first === undefined) return;
  const seen = new Map<number, string>();
  for (const { directory, run } of shards) {
    if (run.shard === null) throw new InputError(`${directory} holds a whole nightly run, not a shard of one`);
    const duplicate = seen.get(run.shard.index);
    if (duplicate !== undefined)
      throw new InputError(`${duplicate} and ${directory} both hold shard ${run.shard.index} of ${run.shard.count}`);
    seen.set(run.shard.index, directory);
    for (const field of ['plan', 'date', 'commit'] as const)
      if (run[field] !== first.run[field])
        throw new InputError(
          `${first.directory} and ${directory} are from different nightly runs: their ${field} is ${first.run[field]} and ${run[field]}`,
        );
    if (run.shard.count !== first.run.shard?.count)
      throw new InputError(
        `${first.directory} is one of ${first.run.shard?.count} shards, ${directory} one of ${run.shard.count}`,
      );
  }
  if (count !== null && first.run.shard?.count !== count)
    throw new InputError(`--shards says ${count}, but ${first.directory} is one of ${first.run.shard?.count} shards`);
}

/**
 * Merges all shards into one nightly run. `id` gives its stored name; `today` is its date if no shard left a result.
 */
export function mergeShards(
  { results: shards, damaged, count }: Shards,
  id: (date: string) => string,
  today: string,
): NightlyRun {
  const base = shards[0]?.run ?? createEmptyRun(today);
  const items: NightlyItem[] = damaged.map((problem, at) => buildBrokenItem(`shard/damaged-${at + 1}`, null, problem));
  for (let index = 1; index <= count; index++) {
    const shard = shards.find(({ run }) => run.shard?.index === index);
    if (shard === undefined) {
      items.push(buildBrokenShardItem(index, count, 'is missing: it left no result that can be read'));
      continue;
    }
    items.push(...shard.run.items.map((item) => relocateItem(item, index)));
    if (shard.run.endedAt === null)
      items.push(buildBrokenShardItem(index, count, 'did not come to its end: it was killed'));
    else if (shard.run.interrupted) items.push(buildBrokenShardItem(index, count, 'was interrupted'));
  }
  const runs = shards.map(({ run }) => run);
  const ran = new Set(items.map(({ cell }) => cell));
  const unplanned = [...new Set(runs.flatMap((run) => run.unplanned ?? []))].filter((name) => !ran.has(name));
  return {
    ...base,
    id: id(base.date),
    shard: null,
    host: [...new Set(runs.map(({ host }) => host))].join(', ').slice(0, 500),
    // Includes the missing shards, because the nightly run was planned with the full budget.
    budgetMs: base.budgetMs * count,
    startedAt: Math.min(base.startedAt, ...runs.map(({ startedAt }) => startedAt)),
    endedAt: Math.max(base.startedAt, ...runs.map(({ startedAt, endedAt }) => endedAt ?? startedAt)),
    interrupted: false,
    ...(unplanned.length > 0 && { unplanned }),
    noHunt: items.some(({ kind }) => kind === 'hunt') ? undefined : base.noHunt,
    replays: runs.flatMap(({ replays = [] }) => replays),
    items: items.sort((a, b) => NIGHTLY_ITEM_KINDS.indexOf(a.kind) - NIGHTLY_ITEM_KINDS.indexOf(b.kind)),
  };
}

/** A placeholder for a nightly run in which no shard left a result. */
function createEmptyRun(date: string): NightlyRun {
  return {
    format: 'ordeal-night 1',
    id: date,
    date,
    shard: null,
    plan: '0'.repeat(12),
    version: ordealVersion(),
    commit: null,
    host: '',
    bugs: [],
    budgetMs: 0,
    config: null,
    startedAt: Date.now(),
    endedAt: null,
    interrupted: false,
    items: [],
  };
}

/** Copies each shard's reports and bundles into its own subdirectory, because file names may collide. */
export function copyShardFiles({ results }: Shards, out: string): void {
  for (const { directory, run } of results) {
    const folder = join(out, shardFolderOf(run.shard?.index ?? 0));
    for (const kind of ['reports', 'bundles'])
      if (existsSync(join(directory, kind))) cpSync(join(directory, kind), join(folder, kind), { recursive: true });
    if (existsSync(join(folder, 'reports'))) linkToMergedIndex(join(folder, 'reports'));
  }
}

/**
 * Adds one trial of each distinct failure to the results folder and its list, for the next nightly run to replay.
 * Returns the record with the trials' new ids, and with a broken item for each bundle that cannot be read or stored.
 */
export function importViolations(run: NightlyRun, paths: OutputPaths): NightlyRun {
  const stored = new Map<NightlyItem, string | null>();
  const problems: NightlyItem[] = [];
  using database = openResultsDatabase(paths.store, 'write');
  const list = new FailureList(database);
  const source = createNightlySource(paths.store, run);
  const isUnlisted = (item: NightlyItem): boolean =>
    (item.outcome === 'violation' || item.symptoms !== undefined) &&
    !isCarried(item) &&
    run.bugs.length === 0 &&
    ![...stored.keys()].some(({ fingerprint }) => fingerprint?.id === item.fingerprint?.id);
  updateFailureList(database, createCommandSource(paths.store));
  for (const item of new Set([...rankExamples(run.items), ...run.items])) {
    if (item.bundle === null) continue;
    const file = join(paths.out, item.bundle);
    try {
      const record = isBundle(file) ? null : readFailureFile(file);
      if (!isUnlisted(item)) {
        if (record === null) verifyBundle(file);
      } else if (record !== null) {
        const { spec, ...failure } = record;
        const sighting = {
          failure: asInRun(failure, item, run),
          spec,
          trial: null,
          provenance: { storeKey: item.storeKey ?? null },
          at: item.startedAt ?? run.startedAt,
        };
        list.add(sighting, source);
        stored.set(item, null);
      } else {
        const trial = database.getTrial(readBundle(file, database, requireValidVerdict));
        const failure = readTrialFailure(database, trial);
        if (failure !== null) saveTrialFailure(database, trial.id, asInRun(failure, item, run));
        listTrial(database, trial, source);
        stored.set(item, trial.id);
      }
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      const sentence = `the bundle of ${item.id} cannot be replayed: ${error.message}`.slice(0, PROBLEM_CHARS_MAX);
      problems.push(buildBrokenItem(`shard/bundle-${problems.length + 1}`, item.shard, sentence));
    }
  }
  for (const item of run.items)
    if (item.bundle !== null && item.fingerprint !== null && isUnlisted(item))
      list.add(describeLostTrial(list, item, item.fingerprint, run), source);
  const items = run.items.map((item) => ({ ...item, trial: stored.get(item) ?? item.trial }));
  return { ...run, items: [...items, ...problems] };
}

/** A failure is open even if no bundle of it can be read. One that is in the list already keeps its example. */
function describeLostTrial(list: FailureList, item: NightlyItem, fingerprint: Fingerprint, run: NightlyRun): Sighting {
  const code = codeSchema.parse(run);
  const at = item.startedAt ?? run.startedAt;
  const known = list.findOwned(fingerprint.id);
  if (known !== undefined) return { ...list.readSighting({ ...known, code }), at };
  const failure = describeNamedFailure(fingerprint, item.finding ?? { headline: item.sentence }, code);
  return { failure, spec: item.system ? { system: item.system } : {}, trial: null, provenance: {}, at };
}

/** The run has named the failure, also if its bundle has no record. */
function asInRun(failure: Failure, { fingerprint }: NightlyItem, run: NightlyRun): Failure {
  return { ...(fingerprint ? withFingerprint(failure, fingerprint) : failure), code: codeSchema.parse(run) };
}

/** The merged index is two folders further up than the shard's was. */
function linkToMergedIndex(reports: string): void {
  for (const entry of readdirSync(reports, { withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(reports, entry.name);
    const page = readFileSync(file, 'utf8');
    writeFileSync(file, page.replaceAll(`href="${INDEX_FROM_REPORT}"`, `href="../../${INDEX_FROM_REPORT}"`));
  }
}

function shardFolderOf(index: number): string {
  return `shards/${index}`;
}

/** Rewrites an item's paths, and its rerun command (`again`), for the shard's subdirectory. */
function relocateItem(item: NightlyItem, index: number): NightlyItem {
  const relocate = (file: string | null): string | null => (file === null ? null : `${shardFolderOf(index)}/${file}`);
  const bundle = relocate(item.bundle);
  const rerunCommand = buildItemReproCommand(shardFolderOf(index), item);
  const [log, nodeFiles, original] = [item.log, item.nodeFiles, item.original].map(
    (file) => file && `${shardFolderOf(index)}/${file}`,
  );
  return {
    ...item,
    log,
    nodeFiles,
    original,
    shard: index,
    report: relocate(item.report),
    bundle,
    again: rerunCommand,
  };
}

function buildBrokenShardItem(index: number, count: number, problem: string): NightlyItem {
  return buildBrokenItem(`shard/${index}`, index, `shard ${index} of ${count} ${problem}`);
}

function buildBrokenItem(id: string, index: number | null, sentence: string): NightlyItem {
  return {
    id,
    kind: 'trial',
    title: index === null ? 'a damaged result' : `shard ${index}`,
    shard: index,
    state: 'done',
    outcome: 'broken',
    sentence,
    fingerprint: fingerprintOfReason('broken', because('other', { cause: sentence }), null),
    trial: null,
    seed: null,
    report: null,
    bundle: null,
    again: null,
    startedAt: null,
    wallMs: null,
    measures: NOTHING_MEASURED,
  };
}
