/**
 * Shrinks a failure of real processes within one budget. It prefers the simulator, where the result reproduces exactly.
 * Unless that result is tiny, the failure is shrunk on processes too, and the smaller result is stored last.
 */

import type { TrialRow } from '../../history/store/stored-trial.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { withOriginal } from '../../trial/spec/original.ts';
import { searchInSimulator } from '../repro/other-world.ts';
import type { ReplayResult } from '../repro/replay-in-simulator.ts';
import { buildRerunSpec } from '../repro/rerun-spec.ts';
import { Tally } from '../tally.ts';
import { type ProcessShrinkResult, shrinkByRerunning } from './processes/shrink.ts';
import { sizeOfStored, type TrialSize } from './size.ts';
import type { SimulatedShrinking } from './store-shrunk.ts';
import { type StoreOptions, shrinkAndStore } from './store-shrunk.ts';

/** What was not tried is null. */
export interface WorldResults extends SimulatedShrinking {
  readonly search: ReplayResult | null;
  /** It has a trial only if that is smaller than the simulated one. */
  readonly processes: ProcessShrinkResult | null;
}

interface WorldOptions extends StoreOptions {
  readonly skipsSimulator?: boolean;
  readonly skipsProcesses?: boolean;
}

/** The shares of the budget by which the simulator must have found the failure, and must have made it tiny. */
const SHARES = { both: { found: 0.2, tiny: 0.5 }, simulator: { found: 0.6, tiny: 1 } };

/** On processes, clients keep drawing their operations, so no result there is much smaller than this. */
const isTiny = (size: TrialSize | undefined): boolean =>
  size !== undefined && size.faults <= 1 && size.operations <= 20;

export async function shrinkInBothWorlds(trial: TrialRow, options: WorldOptions): Promise<WorldResults> {
  const { store: database, skipsSimulator, skipsProcesses, signal } = options;
  const deadline = performance.now() + options.budgetMs;
  const withTimeLeft = () => ({ ...options, budgetMs: deadline - performance.now() });
  const { search, simulated } = skipsSimulator
    ? { search: null, simulated: null }
    : await moveIntoSimulator(trial, options, deadline);
  const isDone = skipsProcesses || signal.aborted || isTiny(simulated?.after);
  const processes = isDone ? null : await shrinkByRerunning(database, trial, withTimeLeft(), simulated?.after);
  return { search, simulated, processes };
}

/** Replays the faults in the simulator over many seeds, and shrinks a trial that fails in the same way. */
async function moveIntoSimulator(trial: TrialRow, options: WorldOptions, deadline: number) {
  const { store: database, oracle, budgetMs, signal, onProgress, skipsProcesses } = options;
  const shares = skipsProcesses ? SHARES.simulator : SHARES.both;
  const tinyBy = abortAfter(shares.tiny * budgetMs);
  const tally = new Tally();
  const search = await searchInSimulator(trial, oracle, {
    ...options,
    tally,
    signal: abortAfter(shares.found * budgetMs, signal),
    onProgress: () => onProgress?.(`searching the simulator: ${tally.trials} tried`),
  });
  const { found } = search;
  if (found === null) return { search, simulated: null };

  const original = buildRerunSpec(database, trial);
  const before = sizeOfStored(database, original, trial.id);
  const handOver = new AbortController();
  let smallest: TrialSize | undefined;
  tinyBy.addEventListener('abort', () => isTiny(smallest) || handOver.abort());
  const result = await shrinkAndStore(withOriginal(found.spec, original), trial.id, {
    ...options,
    budgetMs: deadline - performance.now(),
    handOver: handOver.signal,
    failed: [...tally.finds.keys()].find(({ seed }) => seed === found.spec.seed),
    sizeMax: skipsProcesses ? undefined : before,
    onProgress(text, size) {
      smallest = size;
      onProgress?.(text, size);
    },
  });
  if (result.simulated !== null) return { search, simulated: { ...result.simulated, before } };
  const problem = result.problem ?? (signal.aborted ? 'interrupted' : 'a trial failed there, but not in its replay');
  return { search: { ...search, problem }, simulated: null };
}
