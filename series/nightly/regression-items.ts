/** Chooses the regressions of a night. They get a bounded part of its budget, and take turns if they need more. */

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
import { hashOf, mainTarget, SLACK_MS, withoutTwins } from './make-items.ts';
import { type Cell, estimateOf, longestRealMs } from './matrix.ts';
import type { CorpusItem, Regression } from './plan-item.ts';
import { type Demand, turnOn, turnsOf } from './turns.ts';

/** For simulated entries that were not measured. */
const HOSTED_ENTRY_MS = 1500;
const PROGRAM_RUN_MS = 500;
/** The night's machine may be slower than the one that measured. That matters less where a trial mostly waits. */
const MARGIN = { realTime: 1.2, simulated: 2 };

/** The time for one trial of any matrix that fills the budget. */
export const oneTrialMs = (cells: readonly Cell[]): number =>
  cells.reduce((most, { matrix, estimateMs }) => (matrix.seeds === null ? Math.max(most, estimateMs) : most), 0);

/** Half of what canaries and required trials leave; all of it if neither a hunt nor a matrix would use the rest. */
export function regressionRoomMs(config: Config, cells: readonly Cell[], canariesMs: number): number {
  const freeMs = config.budget - canariesMs - oneTrialMs(cells);
  const fixedMs = cells.reduce((sum, { matrix, estimateMs }) => sum + (matrix.seeds ?? 0) * estimateMs, 0);
  // More trials than one machine has time for are meant for the workers of a queue.
  const leftMs = Math.max(0, fixedMs < freeMs ? freeMs - fixedMs : freeMs);
  return config.hunt.share === 0 && oneTrialMs(cells) === 0 ? leftMs : leftMs / 2;
}

export interface PlannedRegressions {
  readonly items: readonly CorpusItem[];
  /** Those that do not run on this date, or only in part. */
  readonly waiting: readonly string[];
}

export function regressionItems(
  config: Config,
  own: readonly Regression[],
  { date, roomMs, shards }: { readonly date: string; readonly roomMs: number; readonly shards: number },
): PlannedRegressions {
  const tested = specFieldsOf(mainTarget(config));
  const all = [...own, ...shippedFor(config, tested, own)].map((regression, position) => ({
    ...regression,
    ...demandOf(regression.entry),
    id: `corpus/${regression.entry.name}`,
    position,
  }));
  withoutTwins(all, 'regression');
  const turns = Array.from({ length: shards }, (_, shard) => {
    const ofShard = all.filter(({ position, runMs }) => position % shards === shard && runMs > 0);
    return turnOn(date, turnsOf(ofShard, roomMs / shards));
  });
  const items = all.flatMap((one) => {
    const part = one.runMs === 0 ? { from: 0, count: 1 } : turns[one.position % shards]?.get(one);
    return part === undefined ? [] : itemOf(one, part, tested);
  });
  const waiting = all.flatMap(({ id, tries }) => {
    const item = items.find((one) => one.id === id);
    if (item === undefined) return id;
    return item.part === undefined ? [] : `${id} (${tries - item.part.count} of its ${tries} tries)`;
  });
  return { items, waiting };
}

function shippedFor(config: Config, { system = DEFAULT_SYSTEM }: SpecNames, own: readonly Regression[]): Regression[] {
  const directory = join(ordealDirectory(), CORPUS_DIRECTORY);
  return (config.corpus === 'default' && existsSync(directory) ? readCorpus(directory) : [])
    .filter(({ name, spec }) => spec.system === system && !own.some(({ entry }) => entry.name === name))
    .map((entry) => ({ directory, entry }));
}

export function demandOf(entry: Regression['entry']): Demand {
  if ('problem' in entry) return { tries: 1, runMs: 0 };
  const { tries = 1, spec } = entry;
  // A planted bug must show in one of all its tries, so these stay together.
  return spec.bugs.length > 0 ? { tries: 1, runMs: tries * runMsOf(entry) } : { tries, runMs: runMsOf(entry) };
}

/** One for each try, as far as they are known without a probe. */
function specsOf(entry: CorpusEntry): CompleteSpec[] {
  const spec = fitSpecToFailover(entry);
  return Array.from({ length: entry.tries ?? 1 }, (_, n) => buildProcessTrySpec(spec, entry, n));
}

function runMsOf(entry: CorpusEntry): number {
  const { runMs, tries = 1 } = entry;
  const spec = fitSpecToFailover(entry);
  const { hasRealTime } = traitsOf(spec);
  const margin = hasRealTime ? MARGIN.realTime : MARGIN.simulated;
  const meanTimeMs = specsOf(entry).reduce((sum, { timeMs }) => sum + timeMs, 0) / tries;
  if (runMs !== undefined) return Math.ceil((runMs * margin * meanTimeMs) / entry.spec.timeMs);
  if (runsSlowly(spec)) return estimateOf(spec);
  return systemOf(spec).runsPrograms ? PROGRAM_RUN_MS : Math.ceil(HOSTED_ENTRY_MS / tries);
}

/** An entry that cannot be loaded is listed under the night's own system, `tested`. */
function itemOf(
  { id, position, directory, entry, tries, runMs }: Regression & Demand & Pick<CorpusItem, 'id' | 'position'>,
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
  const limitOf = runsSlowly(spec) ? longestRealMs : estimateOf;
  return {
    ...common,
    ...(spec.bugs.length > 0 && { title: `is still found: ${name}` }),
    ...(part.count < tries && { part }),
    system: spec.system,
    seed: spec.seed,
    regression: entry,
    limitMs: SLACK_MS + specsOf(entry).reduce((sum, one) => sum + limitOf(one), 0),
  };
}
