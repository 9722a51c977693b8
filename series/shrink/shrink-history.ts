/**
 * Shrinks a history without running anything, for stored trials and history files that cannot be replayed exactly. It
 * keeps only the first core (a minimal violating subhistory, which the checker has found), and checks that this is a
 * violation by itself.
 */

import { checkRun } from '../../checker/files/check-run.ts';
import type { CheckedFile, FileCheckOptions } from '../../checker/files/checked-file.ts';
import { buildBrokenResult } from '../../checker/files/checked-file.ts';
import { judgeOrError, rewriteAssumedAnswers } from '../../checker/judge.ts';
import { rewriteAsAddAndGet } from '../../checker/models/totals.ts';
import { extractSmallHistory } from '../../checker/transactions/small-history.ts';
import type { Judging, Verdict } from '../../checker/verdict.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import { normaliseAsJudged } from '../../diagnosis/record.ts';
import { readRawHistory } from '../../history/files/read-history.ts';
import { UnrecognisedError } from '../../history/files/unrecognised.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { writeNdjson } from '../../history/formats/writers/ndjson.ts';
import type { Operation } from '../../history/operation.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { historySourceOf } from '../../trial/imported/history-source.ts';
import { InputError } from '../../trial/input-error.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { listedTitle, loadTrialHistory, writeReport } from '../../trial/trial-report.ts';
import { judgeAsStored } from '../../trial/verdict/stored-judging.ts';
import { isWithinOutput, writeAtomically } from '../../trial/write-file.ts';
import { addSourcesToCore } from './core-sources.ts';
import { narrowWatchesToGap } from './narrow-watches.ts';

/** Operation counts of the whole history and of its core. */
export interface OperationCounts {
  readonly before: number;
  readonly after: number;
}

export interface ShrunkHistory extends OperationCounts {
  readonly id: string;
  readonly reportPath: string | null;
}

export interface ShrunkFile extends OperationCounts {
  readonly file: string;
  readonly model: string;
  /** The checker settings under which the core is a violation. */
  readonly judging: Judging;
  /** What the verdict on the whole history depends on, such as an initial value that would explain it. */
  readonly notes: readonly string[];
}

const findAnomalyWithCore = ({ anomalies }: Verdict) => anomalies.find(({ core }) => core.length > 0);

/** Extracts and renumbers the operations of a verdict's first core. Returns null if no anomaly has a core. */
function extractCore(verdict: Verdict, recorded: readonly Operation[]): Operation[] | null {
  // Apply the checker's own rewrites first, because the core refers to the operations as it saw them.
  const operations = rewriteAsAddAndGet(normaliseAsJudged(rewriteAssumedAnswers(recorded, verdict), verdict), verdict);
  const anomaly = findAnomalyWithCore(verdict);
  if (anomaly === undefined) return null;
  // For transactions, `facts.example` is an index into the isolation checker's anomalies.
  const example = verdict.isolation?.anomalies[anomaly.facts.example ?? -1];
  if (example !== undefined) {
    const small = extractSmallHistory(example, operations, verdict);
    if (small !== null) return [...small];
  }
  const initial = verdict.judging?.initial;
  const selectCore = (history: readonly Operation[]): Operation[] =>
    addSourcesToCore(anomaly, history, initial === undefined).map((operation, index) => ({ ...operation, index }));
  const narrowed = narrowWatchesToGap(anomaly, operations);
  if (narrowed === null) return selectCore(operations);
  // The proof may need events outside the gap.
  const core = selectCore(narrowed);
  const judged = judgeOrError(core, { model: verdict.model, ...(initial !== undefined && { initial }) });
  return !(judged instanceof Error) && judged.anomalies[0]?.shape === anomaly.shape ? core : selectCore(operations);
}

/**
 * Stores the core of a trial's first linearizability violation as a new trial, and judges it separately. Returns null
 * if clients saw no contradiction. Throws InputError if the core alone is not a violation.
 */
export async function shrinkHistory(
  database: ResultsDatabase,
  trial: TrialRow & WithDefinitions,
): Promise<ShrunkHistory | null> {
  const verdict = parseStoredVerdict(trial);
  const all = [...database.readOperations(trial.id)];
  const operations = extractCore(verdict, all);
  if (operations === null) return null;
  const coreVerdict = await judgeAsStored(trial, operations);
  if (coreVerdict.outcome !== 'violation')
    throw new InputError(`the core of trial ${trial.id} is not a violation by itself, so the verdict may be wrong`);
  const source = historySourceOf(trial);
  const spec = source === null ? trial.spec : { ...source, operations: operations.length };
  // The steps of a shrunk trial are about faults, which the core does not have.
  const { scenario: _, anomalyName: __, ...provenance } = trial.provenance;
  // The core alone cannot show what became of a missed write, and would get another name.
  const { primary } = diagnose(loadTrialHistory(database, trial));
  const isPrimary = primary !== undefined && primary.core.join() === findAnomalyWithCore(verdict)?.core.join();
  const anomalyName = isPrimary ? listedTitle(database, trial) : null;
  const id = database.createTrial({
    ...trial,
    spec,
    provenance: { ...provenance, historyOf: trial.id, ...(anomalyName !== null && { anomalyName }) },
  });
  database.writeOperations(id, operations);
  database.saveVerdict(id, coreVerdict.outcome, coreVerdict);
  database.finishTrial(id, { durationNs: trial.durationNs ?? 0, outcome: coreVerdict.outcome });
  const { reportPath } = writeReport(database, id);
  // The original's report links to the new trial.
  writeReport(database, trial.id);
  return { id, reportPath, before: all.length, after: operations.length };
}

/**
 * Writes the core of a history's first violation as a separate history. Throws InputError if the history is unreadable
 * or has no violation, or if the core alone is not rejected.
 */
export async function shrinkHistoryFile(
  file: string,
  target: string,
  options: FileCheckOptions = {},
): Promise<ShrunkFile> {
  if (isWithinOutput(target, file))
    throw new InputError(`${target} holds the history to shrink: give --core another file`);
  const { verdict, error, operations, format } = await checkFile(file, options);
  if (verdict === null) throw new InputError(error ?? `${file} can't be judged`);
  const core = extractCore(verdict, operations);
  if (core === null) throw new InputError(`${file} has no violation (${verdict.outcome}): there is nothing to shrink`);
  writeAtomically(target, [...writeNdjson(core)].join(''), 'give --core another file');
  // The core alone might suggest another model. It is read back, so that the command for it is known to work.
  const model = typeof options.model === 'object' ? options.model : (verdict.judging?.model ?? verdict.model);
  const { map: _, columns: __, ...coreOptions } = options;
  const { verdict: coreVerdict } = await checkFile(target, { ...coreOptions, model });
  if (coreVerdict?.outcome !== 'violation' || coreVerdict.judging === undefined)
    throw new InputError(
      `${core.length} operations contradict each other only under the conventions of ${format ?? 'its format'} ` +
        `(the initial value of a key); ${target} contains them, but is not a violation by itself`,
    );
  return {
    file: target,
    model: verdict.model,
    judging: coreVerdict.judging,
    notes: verdict.reasons ?? [],
    before: operations.length,
    after: core.length,
  };
}

/** Judges one file as `ordeal check` does. Throws InputError if it is not a history at all. */
export async function checkFile(file: string, options: FileCheckOptions = {}): Promise<CheckedFile> {
  try {
    return await checkRun(file, (flags) => readRawHistory(file, flags), options);
  } catch (error) {
    if (error instanceof UnrecognisedError) throw new InputError(error.message);
    if (error instanceof HistoryError) return buildBrokenResult(file, error.message, 0);
    throw error;
  }
}
