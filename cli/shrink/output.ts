/**
 * Formats the results of `ordeal shrink`, as text or as JSON. Each step has its own section: the shrunk history, the
 * search and shrink in the simulator, and the reruns on real processes.
 */

import type { TrialRow } from '../../history/store/stored-trial.ts';
import { appendTestedSystem, describeTestedSystem, describeTrialSystem } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { pluralize } from '../../reports/wording.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import type { ReplayResult } from '../../series/repro/replay-in-simulator.ts';
import type { ProcessShrinkResult } from '../../series/shrink/processes/shrink.ts';
import type { ShrinkResult, TrialSize } from '../../series/shrink/shrink.ts';
import type { ShrunkHistory } from '../../series/shrink/shrink-history.ts';
import type { RecordedTrial } from '../../series/summary.ts';
import type { Effort } from '../../series/tally.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { describeOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import type { WorldKind } from '../../world/traits.ts';
import { buildStoreArgs, type OutputFlags } from '../flags/parsers.ts';
import { formatScriptLines } from '../output/script-lines.ts';

export interface ShrinkFlags extends ProjectFlags, OutputFlags {
  readonly threads?: number;
  readonly budget?: number;
  readonly world?: WorldKind;
  readonly core?: string;
}

/** The result of shrinking in the simulator, with the stored run of the smaller trial. */
export interface StoredShrink {
  readonly shrunk: ShrinkResult;
  readonly kept: RecordedTrial;
  /** The numbered steps of its script, if it has one. */
  readonly steps: readonly string[];
  /** Set if the smaller trial shows another anomaly. */
  readonly change: string | null;
}

export function formatShrunkHistory(trial: TrialRow, oracle: Oracle, history: ShrunkHistory | null): string {
  const head = `${appendTestedSystem(`${trial.id}: ${describeOracle(oracle)}, on processes.`, describeTrialSystem(trial))}\n`;
  if (history === null) return `${head}history    its clients saw no contradiction, so there is nothing to shrink\n`;
  const report = history.reportPath === null ? '' : `  report  ${history.reportPath}\n`;
  return `${head}history    ${history.before} operations, of which ${history.after} contradict each other\n  trial   ${history.id}\n${report}`;
}

export function formatSimulatorSearch(
  trial: TrialRow,
  oracle: Oracle,
  search: ReplayResult,
  result: StoredShrink | null,
  flags: ShrinkFlags,
): string {
  if (search.problem !== null) return `simulator  NOT used: ${escapeToOneLine(search.problem)}\n`;
  if (search.found === null || result === null)
    return (
      `simulator  NOT found there: ${describeEffort(search)} with the same faults, none of which showed the same failure (${describeOracle(oracle)})\n` +
      `           \`${ordealCommand('repro', trial.id, ...buildStoreArgs(flags.store))}\` measures the failure rate on processes; ` +
      '`--budget 10m` searches longer\n'
    );
  return (
    `simulator  found there with the same faults: ${describeEffort(search)}\n  how     ${search.found.how}\n` +
    `  shrunk  ${formatStoredShrink(result, flags)}`
  );
}

export function describeEffort({ trials: tried, virtualNs, wallMs }: Effort): string {
  return `${tried} tried in ${formatDuration(wallMs * 1e6)} (${formatDuration(virtualNs)} of virtual time)`;
}

export function formatStoredShrink(
  { shrunk: { spec, before, after, tried, minimal, nearby }, kept, steps, change }: StoredShrink,
  flags: ShrinkFlags,
): string {
  const finished = nearby === undefined ? 'nothing more can be removed' : 'no further step kept the failure';
  const ended = `${minimal ? finished : 'the search ended early'} (${tried} tries).`;
  return (
    `${appendTestedSystem(ended, describeTestedSystem(spec))}\n` +
    (kept.shape === 'crash' ? `  crash   seed ${kept.seed}: ${escapeToOneLine(kept.summary)}\n` : '') +
    formatScriptLines(steps)
      .map((line) => `${line}\n`)
      .join('') +
    formatNoteLine(change) +
    `  before  ${describeSize(before)}\n  after   ${describeSize(after)}\n  trial   ${kept.stored.id}\n` +
    `  trace   ${kept.traceHash}: a second run was the same, event by event\n` +
    (nearby?.tries ? `  nearby  ${nearby.same} of ${pluralize(nearby.tries, 'other seed')} failed too\n` : '') +
    (kept.stored.reportPath === null ? '' : `  report  ${kept.stored.reportPath}\n`) +
    `  again   ${ordealCommand('repro', kept.stored.id, ...buildStoreArgs(flags.store))}\n`
  );
}

const formatNoteLine = (note: string | null): string => (note === null ? '' : `  note    ${escapeToOneLine(note)}\n`);

export function buildStoredShrinkJson({
  shrunk: { before, after, tried, minimal },
  kept,
  steps,
}: StoredShrink): object {
  return {
    trial: kept.stored.id,
    before,
    after,
    tried,
    minimal,
    steps,
    traceHash: kept.traceHash,
    report: kept.stored.reportPath,
  };
}

export function buildReplayJson(search: ReplayResult, result: StoredShrink | null) {
  const { trials: tried, virtualNs, wallMs, found, problem } = search;
  return {
    search: { tried, virtualMs: Math.round(virtualNs / 1e6), ms: Math.round(wallMs), how: found?.how ?? null, problem },
    simulated: result === null ? null : buildStoredShrinkJson(result),
  };
}

export function formatProcessShrink(
  { found, tried, minimal, problem }: ProcessShrinkResult,
  change: string | null,
  flags: ShrinkFlags,
): string {
  if (problem !== null) return `processes  NOT shrunk, because no run proved anything: ${escapeToOneLine(problem)}\n`;
  if (found === null) {
    const why = minimal ? 'it is rare, or it has been fixed' : 'it was interrupted, or needs a longer --budget';
    return `processes  NOT shrunk: the failure did not recur in ${pluralize(tried, 'run')}; ${why}\n`;
  }
  const { scenario, before, after, trial } = found;
  return (
    `scenario   ${escapeToOneLine(scenario)}\n` +
    `  search  ${minimal ? 'no smaller trial failed about as often' : 'ended early'} (${pluralize(tried, 'run')})\n` +
    formatNoteLine(change) +
    `  before  ${describeSize(before, '')}\n  after   ${describeSize(after, '')}\n  trial   ${trial.id}\n` +
    (trial.reportPath === null ? '' : `  report  ${trial.reportPath}\n`) +
    `  again   ${ordealCommand('repro', trial.id, ...buildStoreArgs(flags.store))}\n`
  );
}

export function buildProcessShrinkJson({ found, ...effort }: ProcessShrinkResult): object {
  return { ...effort, ...found, trial: found?.trial.id ?? null, report: found?.trial.reportPath ?? null };
}

export function describeSize(
  { operations, faults, nodes, clients, keys, virtualMs }: TrialSize,
  clock = ' of virtual time',
): string {
  const counts = [
    pluralize(operations, 'operation'),
    pluralize(faults, 'fault'),
    pluralize(nodes, 'node'),
    pluralize(clients, 'client'),
    pluralize(keys, 'key'),
  ];
  return `${counts.join(', ')}, ${formatDuration(virtualMs * 1e6)}${clock}`;
}
