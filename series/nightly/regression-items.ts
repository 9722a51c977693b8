/**
 * Chooses which corpus entries (regression tests made from past failures) a nightly run executes, and builds their plan
 * items. Every run tries each entry's recorded trial, and the original that it was shrunk from. The further tries get a
 * bounded part of the budget, and rotate over several dates if they need more (rotation.ts).
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { pluralize } from '../../runtime/text.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import type { Config } from '../../trial/project/config.ts';
import { specFieldsOf } from '../../trial/project/project.ts';
import { type SpecNames, systemOf } from '../../trial/spec/definitions.ts';
import { buildOriginalSpec } from '../../trial/spec/original.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { hasServers } from '../../trial/spec/world-kind.ts';
import { isSimulated } from '../../world/name.ts';
import { CORPUS_DIRECTORY, type CorpusEntry, readCorpus } from '../corpus/corpus.ts';
import { hashOf } from '../hash.ts';
import { countOriginalRuns, countRuns, type TryRange } from '../repro/certainty.ts';
import { buildNeighbourSpec, fitSpecToFailover } from '../repro/neighbours.ts';
import { requireUniqueIds, resolveMainTarget, SLACK_MS } from './build-items.ts';
import { estimateTrialMs, longestRealMs, type MatrixCell } from './matrix.ts';
import type { CorpusItem, Regression } from './plan-item.ts';
import { packTurns, type RegressionDemand, selectTurn } from './rotation.ts';

/** For simulated entries that were not measured. */
const HOSTED_ENTRY_MS = 1500;
const PROGRAM_RUN_MS = 500;
const ONLY_RECORDED: TryRange = { from: 0, count: 1 };
/** The nightly run's machine may be slower than the one that measured. That matters less where a trial mostly waits. */
const MARGIN = { realTime: 1.2, simulated: 2 };

/** The longest trial of the matrices that have no fixed number of seeds. The plan must leave time for one. */
const longestFillerTrialMs = (cells: readonly MatrixCell[]): number =>
  cells.reduce((most, { matrix, estimateMs }) => (matrix.seeds === null ? Math.max(most, estimateMs) : most), 0);

/**
 * Regressions get half of the time that canaries and required trials leave, or all of it if neither a hunt nor a matrix
 * would use the rest.
 */
export function computeRegressionBudgetMs(config: Config, cells: readonly MatrixCell[], canariesMs: number): number {
  const freeMs = config.budget - canariesMs - longestFillerTrialMs(cells);
  const fixedMs = cells.reduce((sum, { matrix, estimateMs }) => sum + (matrix.seeds ?? 0) * estimateMs, 0);
  // More trials than one machine has time for are meant for the workers of a queue.
  const leftMs = Math.max(0, fixedMs < freeMs ? freeMs - fixedMs : freeMs);
  return config.hunt.share === 0 && longestFillerTrialMs(cells) === 0 ? leftMs : leftMs / 2;
}

export interface PlannedRegressions {
  readonly items: readonly CorpusItem[];
  /** Those that do not run on this date, or only in part. */
  readonly deferred: readonly string[];
}

export function buildRegressionItems(
  config: Config,
  projectRegressions: readonly Regression[],
  { date, budgetMs, shards }: { readonly date: string; readonly budgetMs: number; readonly shards: number },
): PlannedRegressions {
  const tested = specFieldsOf(resolveMainTarget(config));
  const all = [...projectRegressions, ...loadShippedRegressions(config, tested, projectRegressions)].map(
    (regression, position) => ({
      ...regression,
      ...estimateDemand(regression.entry),
      id: `corpus/${regression.entry.name}`,
      position,
    }),
  );
  requireUniqueIds(all, 'regression');
  const triesByShard = Array.from({ length: shards }, (_, shard) => {
    const ofShard = all.filter(({ position, runMs }) => position % shards === shard && runMs > 0);
    const fixedMs = ofShard.reduce((sum, regression) => sum + regression.fixedMs, 0);
    return selectTurn(
      date,
      packTurns(
        ofShard.filter(({ tries }) => tries > 0),
        budgetMs / shards - fixedMs,
      ),
    );
  });
  const items = all.flatMap((candidate) => {
    const turn = triesByShard[candidate.position % shards]?.get(candidate);
    return turn === undefined && isPlanted(candidate.entry) ? [] : buildCorpusItem(candidate, turn, tested);
  });
  const deferred = all.flatMap(({ id, tries }) => {
    const item = items.find((candidate) => candidate.id === id);
    if (item === undefined) return id;
    if (item.part === undefined) return [];
    const furtherTries = item.part.from === 0 ? 0 : item.part.count;
    return `${pluralize(tries - furtherTries, 'further replay')} of ${id}`;
  });
  return { items, deferred };
}

/** The same regression without its further tries, for a run that is late. Null if it has none to leave out. */
export function withoutFurtherTries(item: CorpusItem): CorpusItem | null {
  const { fixedMs } = estimateDemand(item.regression);
  return fixedMs > 0 && fixedMs < item.estimateMs ? { ...item, part: ONLY_RECORDED, estimateMs: fixedMs } : null;
}

/** The entries of Ordeal's own corpus for this system, except where the project has one of the same name. */
function loadShippedRegressions(
  config: Config,
  { system = DEFAULT_SYSTEM }: SpecNames,
  projectRegressions: readonly Regression[],
): Regression[] {
  const directory = join(ordealDirectory(), CORPUS_DIRECTORY);
  return (config.corpus === 'default' && existsSync(directory) ? readCorpus(directory) : [])
    .filter(({ name, spec }) => spec.system === system && !projectRegressions.some(({ entry }) => entry.name === name))
    .map((entry) => ({ directory, entry }));
}

const isPlanted = (entry: Regression['entry']): boolean => 'spec' in entry && entry.spec.bugs.length > 0;

/** `tries` counts only those that may take turns. `fixedMs` is for the runs that every nightly run makes. */
type EntryDemand = RegressionDemand & { readonly fixedMs: number };

export function estimateDemand(entry: Regression['entry']): EntryDemand {
  if ('problem' in entry) return { tries: 0, runMs: 0, fixedMs: 0 };
  const { tries = 1 } = entry;
  const sumMs = (part?: TryRange) =>
    listRunSpecs(entry, part).reduce((sum, spec) => sum + estimateRunMs(entry, spec), 0);
  // A planted bug tests Ordeal, not the store. It must show in one of all its tries, so these take their turn together.
  if (isPlanted(entry)) return { tries: 1, runMs: sumMs(), fixedMs: 0 };
  const fixedMs = sumMs(ONLY_RECORDED);
  return { tries: tries - 1, runMs: tries === 1 ? fixedMs : Math.ceil((sumMs() - fixedMs) / (tries - 1)), fixedMs };
}

/** The runs of a check in which all are conclusive. A simulated neighbour is estimated like its own trial. */
function listRunSpecs(entry: CorpusEntry, part?: TryRange): CompleteSpec[] {
  const plan = { tries: entry.tries ?? 1, nearbyTries: entry.nearbyTries, part };
  const list = (spec: CompleteSpec, { repeats, neighbours }: ReturnType<typeof countRuns>): CompleteSpec[] => {
    const fitted = fitSpecToFailover({ ...entry, spec });
    const isStretched = (n: number): boolean => n >= repeats && !isSimulated(spec);
    return Array.from({ length: repeats + neighbours }, (_, n) =>
      isStretched(n) ? buildNeighbourSpec(fitted, n - repeats + 1) : fitted,
    );
  };
  const original = isPlanted(entry) ? null : buildOriginalSpec(entry.spec);
  return [
    ...list(entry.spec, countRuns(entry.spec, plan)),
    ...(original ? list(original, countOriginalRuns(original, plan)) : []),
  ];
}

function estimateRunMs({ runMs, tries = 1, spec: recorded }: CorpusEntry, spec: CompleteSpec): number {
  const margin = isSimulated(spec) ? MARGIN.simulated : MARGIN.realTime;
  if (runMs !== undefined && spec.world === recorded.world)
    return Math.ceil((runMs * margin * spec.timeMs) / recorded.timeMs);
  if (hasServers(spec)) return estimateTrialMs(spec);
  return systemOf(spec).runsPrograms ? PROGRAM_RUN_MS : Math.ceil(HOSTED_ENTRY_MS / tries);
}

/** An entry that cannot be loaded is listed under the nightly run's own system, `tested`. */
function buildCorpusItem(
  {
    id,
    position,
    directory,
    entry,
    tries,
    runMs,
    fixedMs,
  }: Regression & EntryDemand & Pick<CorpusItem, 'id' | 'position'>,
  turn: TryRange | undefined,
  tested: SpecNames,
): CorpusItem {
  const { name } = entry;
  const furtherTries = turn?.count ?? 0;
  // Try 0, the recorded trial, takes no turns.
  const part = turn ? { ...turn, from: turn.from + 1 } : ONLY_RECORDED;
  const common = {
    id,
    kind: 'corpus',
    check: hashOf(name),
    title: `regression: ${name}`,
    directory,
    position,
    entry: name,
    estimateMs: fixedMs + furtherTries * runMs,
  } as const;
  if ('problem' in entry) {
    const { system = DEFAULT_SYSTEM } = tested;
    return { ...common, system, seed: null, regression: { ...entry, spec: tested }, limitMs: SLACK_MS };
  }
  const { spec } = entry;
  const limitOf = (run: CompleteSpec): number => (hasServers(run) ? longestRealMs(run) : estimateTrialMs(run));
  return {
    ...common,
    ...(spec.bugs.length > 0 && { title: `planted bug: ${name}` }),
    ...(furtherTries < tries && { part }),
    system: spec.system,
    seed: spec.seed,
    regression: entry,
    limitMs: SLACK_MS + listRunSpecs(entry).reduce((sum, trySpec) => sum + limitOf(trySpec), 0),
  };
}
