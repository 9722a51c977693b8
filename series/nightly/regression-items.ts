/**
 * Chooses which corpus entries (regression tests made from past failures) a nightly run executes, and builds their plan
 * items. They get a bounded part of the budget. If their tries need more, they rotate over several dates (rotation.ts).
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import type { Config } from '../../trial/project/config.ts';
import { specFieldsOf } from '../../trial/project/project.ts';
import { type SpecNames, systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { traitsOf } from '../../world/traits.ts';
import { CORPUS_DIRECTORY, type CorpusEntry, readCorpus, type TryRange } from '../corpus/corpus.ts';
import { buildProcessTrySpec, fitSpecToFailover } from '../corpus/fit-entry.ts';
import { runsSlowly } from '../slow-trials.ts';
import { hashOf, requireUniqueIds, resolveMainTarget, SLACK_MS } from './build-items.ts';
import { estimateTrialMs, longestRealMs, type MatrixCell } from './matrix.ts';
import type { CorpusItem, Regression } from './plan-item.ts';
import { packTurns, type RegressionDemand, selectTurn } from './rotation.ts';

/** For simulated entries that were not measured. */
const HOSTED_ENTRY_MS = 1500;
const PROGRAM_RUN_MS = 500;
/** The nightly run's machine may be slower than the one that measured. That matters less where a trial mostly waits. */
const MARGIN = { realTime: 1.2, simulated: 2 };

/** The longest trial of the matrices that have no fixed number of seeds. The plan must leave time for one. */
export const longestFillerTrialMs = (cells: readonly MatrixCell[]): number =>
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
    return selectTurn(date, packTurns(ofShard, budgetMs / shards));
  });
  const items = all.flatMap((candidate) => {
    const part =
      candidate.runMs === 0 ? { from: 0, count: 1 } : triesByShard[candidate.position % shards]?.get(candidate);
    return part === undefined ? [] : buildCorpusItem(candidate, part, tested);
  });
  const deferred = all.flatMap(({ id, tries }) => {
    const item = items.find((candidate) => candidate.id === id);
    if (item === undefined) return id;
    return item.part === undefined ? [] : `${id} (${tries - item.part.count} of its ${tries} tries)`;
  });
  return { items, deferred };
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

export function estimateDemand(entry: Regression['entry']): RegressionDemand {
  if ('problem' in entry) return { tries: 1, runMs: 0 };
  const { tries = 1, spec } = entry;
  // A planted bug must show in one of all its tries, so these stay together.
  return spec.bugs.length > 0
    ? { tries: 1, runMs: tries * estimateTryMs(entry) }
    : { tries, runMs: estimateTryMs(entry) };
}

/** The spec of each try, as far as it is known without measuring the failover time. */
function buildTrySpecs(entry: CorpusEntry): CompleteSpec[] {
  const spec = fitSpecToFailover(entry);
  return Array.from({ length: entry.tries ?? 1 }, (_, n) => buildProcessTrySpec(spec, entry, n));
}

function estimateTryMs(entry: CorpusEntry): number {
  const { runMs, tries = 1 } = entry;
  const spec = fitSpecToFailover(entry);
  const { hasRealTime } = traitsOf(spec);
  const margin = hasRealTime ? MARGIN.realTime : MARGIN.simulated;
  const meanTimeMs = buildTrySpecs(entry).reduce((sum, { timeMs }) => sum + timeMs, 0) / tries;
  if (runMs !== undefined) return Math.ceil((runMs * margin * meanTimeMs) / entry.spec.timeMs);
  if (runsSlowly(spec)) return estimateTrialMs(spec);
  return systemOf(spec).runsPrograms ? PROGRAM_RUN_MS : Math.ceil(HOSTED_ENTRY_MS / tries);
}

/** An entry that cannot be loaded is listed under the nightly run's own system, `tested`. */
function buildCorpusItem(
  { id, position, directory, entry, tries, runMs }: Regression & RegressionDemand & Pick<CorpusItem, 'id' | 'position'>,
  part: TryRange,
  tested: SpecNames,
): CorpusItem {
  const { name } = entry;
  const common = {
    id,
    kind: 'corpus',
    check: hashOf(name),
    title: `stays mended: ${name}`,
    directory,
    position,
    entry: name,
    estimateMs: part.count * runMs,
  } as const;
  if ('problem' in entry) {
    const { system = DEFAULT_SYSTEM } = tested;
    return { ...common, system, seed: null, regression: { ...entry, spec: tested }, limitMs: SLACK_MS };
  }
  const { spec } = entry;
  const limitOf = runsSlowly(spec) ? longestRealMs : estimateTrialMs;
  return {
    ...common,
    ...(spec.bugs.length > 0 && { title: `is still found: ${name}` }),
    ...(part.count < tries && { part }),
    system: spec.system,
    seed: spec.seed,
    regression: entry,
    limitMs: SLACK_MS + buildTrySpecs(entry).reduce((sum, trySpec) => sum + limitOf(trySpec), 0),
  };
}
