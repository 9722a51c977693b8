/**
 * Gathers a trial's records from the results database, adds the commands that reproduce it, and writes its HTML report.
 * A rendering failure does not affect the trial.
 */

import { basename, join, resolve } from 'node:path';
import { isBuiltInModel } from '../checker/models/registry.ts';
import type { Verdict } from '../checker/verdict.ts';
import { diagnose } from '../diagnosis/diagnose.ts';
import { MESSAGES_MAX } from '../diagnosis/focus.ts';
import { normaliseAsJudged } from '../diagnosis/record.ts';
import { createLocators, describeLocation } from '../history/formats/file-history.ts';
import { exitCodeOf } from '../history/outcome.ts';
import { hasReason } from '../history/reasons/reason.ts';
import { readSpecSettings } from '../history/schemas/spec.ts';
import { readReproCounts } from '../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import { listTimesOfInterest } from '../reports/trial/page-data/selection.ts';
import { renderReport } from '../reports/trial/report.ts';
import { anomalyTitleOf } from '../reports/trial/sentence/anomaly-sentence.ts';
import { buildImportFields, type SuggestedCommand, type TrialData } from '../reports/trial/trial-data.ts';
import { ordealCommand, WITHOUT_NPX_HINT } from '../runtime/shell-quoting.ts';
import { relativePath } from '../runtime/slashes.ts';
import { isSimulated } from '../world/name.ts';
import { formatCheckCommand } from './imported/check-command-line.ts';
import { historySourceOf } from './imported/history-source.ts';
import { InputError } from './input-error.ts';
import { formatNextStep } from './next-step.ts';
import { suggestHunt, suggestRemedy } from './remedy.ts';
import { formatReplayCommand, isReplTrial } from './repl/record.ts';
import { describeReproRateAt, PROCESS_TRIES, sumReproRates } from './repro-rate.ts';
import { buildShrinkLinks } from './shrunk.ts';
import { isFileName } from './spec/file-name.ts';
import { asVerdict, parseStoredVerdict } from './stored.ts';
import { readStoredJudging } from './verdict/stored-judging.ts';
import { writeAtomically } from './write-file.ts';

export interface WrittenReport {
  /** Null if the report could not be written; the verdict is stored anyway. */
  readonly reportPath: string | null;
  readonly reportError: string | null;
}

/** The parts of a trial's data that are small. Throws InputError if there is no verdict yet. */
export function loadTrialSummary(database: ResultsDatabase, trial: TrialRow) {
  const { id, spec, seed, system, world, workload, nodes, provenance, traceHash, outcome, anomaly, marks } = trial;
  if (trial.verdict === null || outcome === null)
    throw new InputError(`trial ${id} has no verdict yet (it is ${trial.state})`);
  const source = historySourceOf(trial);
  const lines = source && database.readSourceLines(id);
  const tested = { id: source?.history ?? id, spec: readSpecSettings(spec), seed, system, world, workload, nodes };
  const times = { startedAt: new Date(trial.startedAt).toISOString(), durationNs: trial.durationNs ?? 0 };
  return {
    trial: { ...tested, ...times, provenance, traceHash, outcome, exitCode: exitCodeOf(outcome), anomaly },
    verdict: parseStoredVerdict(trial),
    faults: database.readFaults(id),
    marks,
    ...(source === null ? {} : buildImportFields(source.notes, source.notation)),
    ...(lines && {
      placeOf: (index: number) =>
        describeLocation(
          index,
          createLocators((at) => lines[at] ?? null),
        ),
    }),
  };
}

/** What it takes to rank and name a trial's anomalies. Throws InputError if there is no verdict yet. */
export function loadTrialHistory(database: ResultsDatabase, trial: TrialRow): TrialData {
  const summary = loadTrialSummary(database, trial);
  const operations = normaliseAsJudged([...database.readOperations(trial.id)], summary.verdict);
  return { ...summary, operations, nodeEvents: database.readNodeEvents(trial.id), messages: [], logs: [], repeat: [] };
}

/**
 * Loads a trial's data for its report, leaving out messages far from the times of interest. `bundle` is the path of the
 * exported trial. If it is given, the report's commands use that file instead of the results folder. Throws InputError
 * if there is no verdict yet.
 */
export function loadTrialData(database: ResultsDatabase, id: string, bundle: string | null = null): TrialData {
  const trial = database.getTrial(id);
  const summary = loadTrialHistory(database, trial);
  const moments = listTimesOfInterest(summary.verdict, summary.faults, summary.trial.durationNs);
  const { messages, total } = database.readMessagesNear(id, moments, MESSAGES_MAX);
  const trialArgs = bundle === null ? [id, ...storeFlag(database)] : [bundle];
  const record: TrialData = {
    ...summary,
    messages,
    messageTotal: total,
    io: database.readIoRecord(id),
    ...(bundle === null && suggestRemedy(summary.verdict, summary.trial.spec, [id, ...storeFlag(database)])),
    ...(bundle === null && suggestHunt(summary.trial)),
    logs: database.readLogLines(id),
    logCommand: ordealCommand('logs', ...trialArgs),
    exportCommand: `${ordealCommand('export', ...trialArgs)} > history.ndjson`,
    repeat: buildReproCommands(database, id, bundle),
    repeatIn: bundle === null ? `the folder that contains ${filesNeeded(database, trial)}` : 'the tested project',
    // A built-in system needs no project.
    ...(bundle !== null && trial.provenance.files === undefined && { repeatNote: WITHOUT_NPX_HINT }),
  };
  const related =
    trial.outcome === 'violation'
      ? buildShrinkLinks(database, { ...trial, anomaly: trial.anomaly ?? titleOf(record) })
      : [];
  const data = related.length === 0 ? record : { ...record, related };
  if (messages.length === total) return data;
  // The diagram also looks back at elections and operations, which may lie far from any anomaly.
  const all = [...messages, ...database.readMessagesNear(id, diagnose(data).moments, MESSAGES_MAX).messages];
  return {
    ...data,
    messages: [...new Map(all.map((message) => [`${message.id} ${message.arrivedAt}`, message])).values()],
  };
}

/** The anomaly that a violation's report is titled with; null for other outcomes. */
export function titleOf(data: TrialData): string | null {
  const first = diagnose(data).primary;
  return first === undefined ? null : anomalyTitleOf(data, first);
}

/** A trial's title for lists. If none is stored, it comes from the verdict alone: operations are slow to load. */
export function listedTitle(database: ResultsDatabase, trial: TrialRow): string | null {
  if (trial.anomaly !== null || trial.outcome !== 'violation' || asVerdict(trial.verdict) === null)
    return trial.anomaly;
  return titleOf({
    ...loadTrialSummary(database, trial),
    operations: [],
    nodeEvents: [],
    messages: [],
    logs: [],
    repeat: [],
  });
}

/** Atomically writes `reports/<id>.html` in the results folder, and stores its title. */
export function writeReport(database: ResultsDatabase, id: string): WrittenReport {
  const path = join(database.directory, 'reports', `${id}.html`);
  try {
    const data = loadTrialData(database, id);
    const title = titleOf(data);
    if (title !== null) database.saveAnomaly(id, title);
    writeAtomically(path, renderReport(data), 'check the results folder');
    database.saveReportPath(id, relativePath(database.directory, path));
    return { reportPath: path, reportError: null };
  } catch (error) {
    if (error instanceof InputError && database.getTrial(id).verdict === null) throw error;
    return { reportPath: null, reportError: error instanceof Error ? error.message : String(error) };
  }
}

/** Suggested commands need --store unless they use this folder. */
const DEFAULT_RESULTS_FOLDER = 'ordeal-data';

/** Uses only the base name, so that a report is byte-identical regardless of the working directory. */
function resultsFolderName(database: ResultsDatabase): string {
  return basename(resolve(database.directory));
}

/** An imported history is checked again from its own file. */
function filesNeeded(database: ResultsDatabase, trial: TrialRow): string {
  return historySourceOf(trial)?.history ?? `${resultsFolderName(database)}/`;
}

function storeFlag(database: ResultsDatabase): string[] {
  return resultsFolderName(database) === DEFAULT_RESULTS_FOLDER ? [] : ['--store', resultsFolderName(database)];
}

/** The commands that a report suggests. The `expect` of each tells the reader what it will produce. */
function buildReproCommands(database: ResultsDatabase, id: string, bundle: string | null): SuggestedCommand[] {
  const trial = database.getTrial(id);
  const storeArgs = storeFlag(database);
  const trialArgs = bundle === null ? [trial.id, ...storeArgs] : [bundle];
  if (trial.workload === null) return buildCheckCommands(trial, storeArgs);
  if (isReplTrial(trial))
    return [...buildReplayCommands(trial), ...(bundle === null ? buildCheckCommands(trial, storeArgs) : [])];
  const [rate, earlier] = isSimulated(trial) ? [] : sumReproRates(readReproCounts(database.directory, id));
  const condition = trial.provenance.simulated === 'servers' ? ', with the same files and kind of machine' : '';
  const repro: SuggestedCommand = {
    name: 'repro',
    command: formatNextStep('found', ...trialArgs),
    expect: isSimulated(trial)
      ? trial.outcome === 'violation' && hasReason(parseStoredVerdict(trial), 'program-unrepeatable')
        ? 'a similar trial: a replay differed, because the program reads something that the simulator does not control'
        : `exactly the same trial, event by event${condition}`
      : rate === undefined
        ? PROCESSES_REPRO[trial.outcome === 'violation' ? 'violation' : 'other']
        : [rate, ...(earlier === undefined ? [] : [earlier])].map(describeReproRateAt).join('; before that, '),
  };
  // A bundle needs no check command, because repro judges it again.
  const check = bundle === null ? buildCheckCommands(trial, storeArgs) : [];
  if (bundle === null && readSpecSettings(trial.spec)?.script !== undefined)
    return [repro, buildEditCommand(trial, trialArgs), ...check];
  if (trial.outcome !== 'violation' || trial.provenance.shrunkFrom !== undefined) return [repro, ...check];
  const shrink: SuggestedCommand = {
    name: 'shrink',
    command: formatNextStep('reproduced', ...trialArgs),
    expect: isSimulated(trial) ? 'a smaller trial with the same failure' : PROCESSES_SHRINK,
  };
  return [repro, shrink, ...check];
}

function buildEditCommand({ provenance }: TrialRow, trialArgs: readonly string[]): SuggestedCommand {
  const files =
    provenance.files === undefined ? '' : '; if no ordeal.yaml names your files, add their flags, such as --system';
  return {
    name: 'edit',
    command: `${ordealCommand('export', ...trialArgs, '--format', 'spec')} > script.json`,
    expect: `a file to edit, and to run with ${ordealCommand('run', '--spec', 'script.json')}${files}`,
  };
}

function buildReplayCommands(trial: TrialRow): SuggestedCommand[] {
  const command = formatReplayCommand(trial);
  const expect = 'the same commands on an empty cluster; the leader and the timing may differ, and so may the outcome';
  return command === null ? [] : [{ name: 'repro', command, expect }];
}

const PROCESSES_SHRINK =
  'the operations that contradict each other, then a smaller trial with the same failure; the search replays the trial for several minutes';

/**
 * Scheduling on real processes differs between runs, and a single trial cannot show how often that changes the outcome.
 */
const PROCESSES_REPRO = {
  violation: `replays the same plan ${PROCESS_TRIES} times and counts how often this failure recurs; not counted yet`,
  other: 'a replay of the same plan; timing varies, so the outcome may differ',
};

/** The command that checks the history again in the same way. There is none if the model was an object in a test. */
function buildCheckCommands(trial: TrialRow, storeArgs: readonly string[]): SuggestedCommand[] {
  const judgeOptions = readStoredJudging(trial);
  if (!isBuiltInModel(judgeOptions.model) && !isFileName(judgeOptions.workload ?? judgeOptions.model)) return [];
  const source = historySourceOf(trial);
  // Use the original file, because an export loses the format's conventions about initial values.
  const command =
    source === null
      ? `${ordealCommand('export', trial.id, ...storeArgs)} > history.ndjson; ${formatCheckCommand('history.ndjson', judgeOptions)}`
      : formatCheckCommand(source.history, {
          ...judgeOptions,
          format: source.format,
          tuples: source.tuples,
          columns: source.columns,
          mapFile: source.mapFile,
        });
  return [{ name: 'check', command, expect: describeExpectedRecheck(parseStoredVerdict(trial)) }];
}

/**
 * Says what a recheck should report. This may differ from the verdict, because a history has no node or harness
 * findings.
 */
export function describeExpectedRecheck({ outcome, anomalies }: Verdict): string {
  const historyAnomalies = anomalies.filter(({ violation }) => violation === 'linearizability').length;
  if (outcome === 'violation' && historyAnomalies === 0)
    return 'checks only what clients saw, and may pass: this anomaly was detected inside the nodes';
  if (historyAnomalies < anomalies.length)
    return 'the anomalies that clients saw; a history omits those detected inside the nodes';
  if (outcome === 'violation') return 'the same verdict on what clients saw';
  return 'judges only what clients saw';
}
