/**
 * Presents the results of `ordeal shrink`, as text or as JSON. The text shows the smallest failure that was found: in
 * the simulator or on processes, or else the original.
 */

import type { Json } from '../../history/operation.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { appendTestedSystem, describeTrialSystem } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { pluralize } from '../../runtime/text.ts';
import { describeShrunkTrial, describeStoredResult } from '../../series/describe-failure.ts';
import type { ShrunkFind } from '../../series/investigation/find.ts';
import type { FailureRate } from '../../series/repro/certainty.ts';
import type { ReplayResult } from '../../series/repro/replay-in-simulator.ts';
import type { WorldResults } from '../../series/shrink/both-worlds.ts';
import type { ProcessShrinkResult } from '../../series/shrink/processes/shrink.ts';
import type { ShrunkHistory } from '../../series/shrink/shrink-history.ts';
import type { TrialSize } from '../../series/shrink/size.ts';
import type { StoredShrink } from '../../series/shrink/store-shrunk.ts';
import type { Effort } from '../../series/tally.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { loadTrialData, writeReport } from '../../trial/trial-report.ts';
import type { WorldName } from '../../world/name.ts';
import { buildStoreArgs, type OutputFlags } from '../flags/parsers.ts';
import {
  describeEarlyEnd,
  describeReduction,
  describeSizeBriefly,
  linkToTrial,
  listShrunkSteps,
} from '../output/failures.ts';
import type { Result, Row } from '../output/result.ts';

export interface ShrinkFlags extends ProjectFlags, OutputFlags {
  readonly threads?: number;
  readonly budget?: number;
  readonly world?: WorldName;
  readonly core?: string;
  readonly columns?: string;
  readonly map?: string;
  readonly initial?: { readonly value: Json };
}

export function buildSmallestResult(
  trial: TrialRow,
  { history, search, simulated, processes }: WorldResults & { readonly history: ShrunkHistory | null },
  database: ResultsDatabase,
  flags: ShrinkFlags,
): Result {
  const system = describeTrialSystem(trial);
  const historyRow: Row = ['history', history && `${history.id}: ${describeShrunkHistory(history)}`];
  const searchRow: Row = ['search', search && describeSimulatorSearch(search)];
  if (processes?.found) {
    const found = { ...processes, ...processes.found, ...describeShrunkTrial(database, processes.found.trial.id) };
    const larger =
      simulated &&
      `${simulated.trial.id} reproduces exactly in the simulator, but has ${describeSizeBriefly(simulated.after)}`;
    const details: Row[] = [historyRow, ['tried', pluralize(processes.tried, 'replay')]];
    return buildShrinkResult(found, system, { notes: [larger ? ['note', larger] : searchRow], details }, flags);
  }
  if (simulated) {
    const note =
      processes?.endedEarly &&
      `nothing smaller failed on processes, but there ${describeEarlyEnd(processes.endedEarly)}`;
    return buildSimulatedResult(
      simulated,
      system,
      { notes: [['note', note]], details: [historyRow, searchRow] },
      flags,
    );
  }
  return {
    headline: formatShrinkHeadline(describeStoredResult(loadTrialData(database, trial.id)), system),
    notes: [
      ['shrunk', 'no smaller trial was found, so the original stays'],
      searchRow,
      ['search', processes && whyNotShrunk(processes)],
      historyRow,
    ],
    report: writeReport(database, trial.id).reportPath,
    next: [['next', formatNextStep('smallest', trial.id, ...buildStoreArgs(flags.store))]],
  };
}

/** The result if only the history could be shrunk. `reasons` say why. */
export function buildHistoryResult(
  trial: TrialRow,
  history: ShrunkHistory | null,
  reasons: readonly Row[],
  database: ResultsDatabase,
): Result {
  return {
    headline: formatShrinkHeadline(describeStoredResult(loadTrialData(database, trial.id)), describeTrialSystem(trial)),
    notes: [['history', describeShrunkHistory(history)], ...reasons],
    report: history?.reportPath,
  };
}

export const buildUnshrunkResult = (database: ResultsDatabase, id: string): Result => ({
  headline: formatShrinkHeadline(
    describeStoredResult(loadTrialData(database, id)),
    describeTrialSystem(database.getTrial(id)),
  ),
  notes: [['trial', id]],
});

const formatShrinkHeadline = (sentence: string, system: string | null): string =>
  appendTestedSystem(`VIOLATION  ${sentence}`, system);

/** `notes` and `details` tell how the search went. */
function buildShrinkResult(
  found: ShrunkFind,
  system: string | null,
  { notes = [], details = [] }: Pick<Result, 'notes' | 'details'>,
  flags: ShrinkFlags,
): Result {
  return {
    headline: formatShrinkHeadline(found.sentence, system),
    script: listShrunkSteps(found),
    notes: [
      ['shrunk', describeReduction(found)],
      ['hint', found.endedEarly?.cause === 'time' && 'a larger --budget searches longer'],
      ...notes,
    ],
    details: [['before', describeSize(found.before)], ['after', describeSize(found.after)], ...details],
    ...linkToTrial(found.trial, flags.store),
  };
}

export function buildSimulatedResult(
  shrunk: StoredShrink & { readonly nearby?: FailureRate | undefined },
  system: string | null,
  { notes = [], details = [] }: Pick<Result, 'notes' | 'details'>,
  flags: ShrinkFlags,
): Result {
  const { tried, nearby, traceHash } = shrunk;
  const trace: Row = ['trace', `${traceHash}: a replay in the simulator was the same, event by event`];
  const runs: Row[] = [
    ['tried', pluralize(tried, 'replay')],
    ['nearby', nearby && nearby.tries > 0 && `${nearby.same} of ${pluralize(nearby.tries, 'other seed')} failed too`],
  ];
  return buildShrinkResult(shrunk, system, { notes: [trace, ...notes], details: [...details, ...runs] }, flags);
}

export function describeShrunkHistory(history: Pick<ShrunkHistory, 'before' | 'after'> | null): string {
  if (history === null) return 'its clients saw no contradiction, so there is nothing to shrink';
  return `${history.before} operations, of which ${history.after} contradict each other`;
}

function describeSimulatorSearch(search: ReplayResult): string {
  if (search.problem !== null) return `the simulator was not used: ${search.problem}`;
  if (search.found === null)
    return `not found in the simulator: ${describeEffort(search)}; a larger --budget searches longer`;
  return `found in the simulator: ${describeEffort(search)}; ${search.found.how}`;
}

function describeEffort({ trials: tried, virtualNs, wallMs }: Effort): string {
  return `${tried} tried in ${formatDuration(wallMs * 1e6)} (${formatDuration(virtualNs)} of virtual time)`;
}

export function buildStoredShrinkJson(shrunk: StoredShrink) {
  const { trial, before, after, tried, minimal, endedEarly, steps, traceHash } = shrunk;
  return { trial: trial.id, before, after, tried, minimal, endedEarly, steps, traceHash, report: trial.reportPath };
}

export const buildWorldsJson = ({ search, simulated, processes }: WorldResults) => ({
  search: search && buildSearchJson(search),
  simulated: simulated && buildStoredShrinkJson(simulated),
  processes: processes && buildProcessShrinkJson(processes),
});

function buildSearchJson({ trials: tried, virtualNs, wallMs, found, problem }: ReplayResult) {
  return { tried, virtualMs: Math.round(virtualNs / 1e6), ms: Math.round(wallMs), how: found?.how ?? null, problem };
}

function whyNotShrunk({ tried, minimal, problem, recurred }: ProcessShrinkResult): string {
  if (problem !== null) return `not shrunk on processes, because no replay proved anything: ${problem}`;
  if (tried === 0) return 'not shrunk on processes: the search ended early, before any replay did; raise --budget';
  const runs = pluralize(tried, 'replay');
  const found = recurred
    ? `in ${runs}, the failure recurred only with all its faults and most of its load`
    : `the failure did not recur in ${runs}${minimal ? '; it is rare, or it has been fixed' : ''}`;
  return `not shrunk on processes: ${found}${minimal ? '' : '; the search ended early, and may need a larger --budget'}`;
}

function buildProcessShrinkJson({ found, ...effort }: ProcessShrinkResult) {
  return { ...effort, ...found, trial: found?.trial.id ?? null, report: found?.trial.reportPath ?? null };
}

export function describeSize({ operations, faults, nodes, clients, keys, virtualMs }: TrialSize): string {
  const counts = [
    pluralize(operations, 'operation'),
    pluralize(faults, 'fault'),
    pluralize(nodes, 'node'),
    pluralize(clients, 'client'),
    pluralize(keys, 'key'),
  ];
  return `${counts.join(', ')}, ${formatDuration(virtualMs * 1e6)}`;
}
