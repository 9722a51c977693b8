/**
 * Plans the trials of a nightly run's matrices, the most telling first, so that any beginning of the list is a useful
 * run. budget.ts has the whole order of work. All seeds derive from `day`, the date as YYYYMMDD.
 */

import { NIGHTLY_ITEMS_MAX } from '../../history/store/nightly-run.ts';
import { blocksLinks, crashesOnly } from '../../nemesis/lookup.ts';
import { below, draws, shuffle } from '../../runtime/draw.ts';
import { InputError } from '../../trial/input-error.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { isSimulated } from '../../world/name.ts';
import { hashOf } from '../hash.ts';
import { computeRoomMs, sumEstimatesMs, type TimeLeft } from './budget.ts';
import { requireUniqueIds, SEED_LIMIT, SLACK_MS } from './build-items.ts';
import { estimateTrialMs, longestRealMs, type MatrixCell } from './matrix.ts';
import type { TrialItem } from './plan-item.ts';

const HARSH_FAULTS = Object.entries({ blocksLinks, crashesOnly });
/** A shortened trial still has a round for each default fault, and can hold a fault until a failover. */
const SHORT_TRIAL = { minMs: 8000, failovers: 3 };

type RankedCell = MatrixCell & Pick<TrialItem, 'priority' | 'isShortened'>;

interface TrialPlanOptions extends TimeLeft {
  readonly day: number;
  readonly budgetMs: number;
  readonly shards: number;
}

/** `unplanned` lists the cells that got no trial. Throws InputError if every trial is longer than the whole budget. */
export function buildTrialItems(given: readonly MatrixCell[], options: TrialPlanOptions) {
  const { day, budgetMs, shards, huntMs } = options;
  const ranked = rankCells(requireUniqueIds(given, 'matrix cell'), day);
  const items: TrialItem[] = [];
  let { leftMs } = options;
  /** Adds rounds with one trial of each wanted cell, until a round is empty. */
  const addRounds = (cells: readonly RankedCell[], isWanted: (trial: RankedCell, round: number) => boolean): void => {
    for (let round = 0, before = -1; items.length > before && items.length <= NIGHTLY_ITEMS_MAX; round++) {
      before = items.length;
      for (const cell of cells) {
        const trial: RankedCell = round > 0 && cell.priority === 'core' ? { ...cell, priority: 'optional' } : cell;
        if (!isWanted(trial, round)) continue;
        items.push(buildTrialItem(trial, day, round));
        leftMs -= trial.estimateMs;
      }
    }
  };
  addRounds(ranked, ({ matrix }, round) => round < (matrix.seeds ?? 0));
  const flexible = shortenToFit(
    ranked.filter(({ priority }) => priority !== 'required'),
    leftMs - huntMs,
  );
  let isFull = false;
  addRounds(flexible, (trial, round) => {
    if (items.length < shards && leastMsOf(trial) <= budgetMs) return true;
    const fits = trial.estimateMs <= computeRoomMs(trial, { leftMs, huntMs });
    // Cheaper cells may still get a first trial, but must not fill the rest with further seeds.
    isFull ||= !fits && trial.estimateMs <= budgetMs;
    return fits && (round === 0 || !isFull);
  });
  const [first] = flexible;
  if (items.length === 0 && first !== undefined)
    throw new InputError(
      `the budget leaves no time for a single trial of the matrix "${first.matrix.name}", which lasts ` +
        `${Math.ceil(leastMsOf(first) / 1000)} s: raise --budget, or give the matrix a shorter time`,
    );
  const planned = new Set(items.map(({ cell }) => cell));
  return { items, unplanned: ranked.map(({ id }) => id).filter((id) => !planned.has(id)) };
}

const leastMsOf = ({ spec, estimateMs }: MatrixCell): number => Math.min(spec.timeMs ?? Infinity, estimateMs);

const isReal = ({ matrix }: MatrixCell): boolean => !isSimulated(matrix);

const listHarshFaults = ({ spec: { faults = [] } }: MatrixCell): string[] =>
  HARSH_FAULTS.flatMap(([effect, does]) => (faults.includes('all') || faults.some(does) ? effect : []));

/**
 * Each set of faults gets a turn, the harshest first, before any gets another with a different workload or size. So
 * a large matrix does not crowd out the mild faults. Among equals, real processes go first, and
 * then the date decides.
 */
function rankCells(cells: readonly MatrixCell[], day: number): RankedCell[] {
  const shuffled = shuffle(draws(day, 'nightly.order'), 0, cells);
  const covered = new Set<string>();
  const ranked = [...Map.groupBy(shuffled, ({ matrix, spec }) => `${matrix.name} ${spec.faults}`).values()]
    .flatMap((group) => group.map((cell, turn) => ({ cell, turn, harsh: listHarshFaults(cell) })))
    .sort(
      (a, b) => a.turn - b.turn || b.harsh.length - a.harsh.length || Number(isReal(b.cell)) - Number(isReal(a.cell)),
    )
    .map(({ cell, harsh }): RankedCell => {
      if (cell.matrix.seeds !== null) return { ...cell, priority: 'required' };
      const coveredBefore = covered.size;
      for (const fault of ['any', ...harsh]) covered.add(`${cell.spec.system} ${cell.spec.world} ${fault}`);
      return { ...cell, priority: covered.size > coveredBefore ? 'core' : 'optional' };
    });
  return ranked.sort((a, b) => Number(a.priority === 'optional') - Number(b.priority === 'optional'));
}

/** Shortens trials, from the last to the first, until each cell fits once. A matrix's own `time` is kept. */
function shortenToFit(cells: readonly RankedCell[], roomMs: number): RankedCell[] {
  let excessMs = sumEstimatesMs(cells) - roomMs;
  const shorten = (cell: RankedCell): RankedCell => {
    if (excessMs <= 0 || cell.spec.timeMs !== undefined) return cell;
    const shortened = shortenCell(cell);
    excessMs -= cell.estimateMs - shortened.estimateMs;
    return { ...cell, ...shortened, isShortened: true };
  };
  return cells.toReversed().map(shorten).reverse();
}

/** The cell with the shortest trial that its matrix allows. */
export function shortenCell(cell: MatrixCell): MatrixCell {
  if (cell.spec.timeMs !== undefined) return cell;
  const { failoverMs = 0 } = systemOf(parseSpec({ ...cell.spec, seed: 0 }));
  const spec = { ...cell.spec, timeMs: Math.max(SHORT_TRIAL.minMs, Math.ceil(SHORT_TRIAL.failovers * failoverMs)) };
  return { ...cell, spec, estimateMs: estimateTrialMs(parseSpec({ ...spec, seed: 0 })) };
}

function buildTrialItem(cell: RankedCell, day: number, round: number): TrialItem {
  const { id, spec: unseeded, estimateMs, priority, isShortened } = cell;
  const seed = below(draws(day, `nightly.trial.${id}`)(round), SEED_LIMIT);
  const spec = parseSpec({ ...unseeded, seed });
  const { system, world, workload, model, faults, nodes, reads } = spec;
  return {
    id: `trial/${id}/s${seed}`,
    kind: 'trial',
    system,
    check: hashOf([system, unseeded.options, world, workload, model, faults, nodes, reads]),
    title: `${workload} under ${faults.join(', ') || 'no faults'}`,
    cell: id,
    seed,
    spec,
    priority,
    isSpare: priority === 'optional' && round > 0,
    ...(isShortened && { isShortened }),
    estimateMs,
    limitMs: longestRealMs(spec) + SLACK_MS,
  };
}
