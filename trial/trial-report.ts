/** Gathers a trial's records from the store and writes its report. A rendering failure does not affect the trial. */

import { basename, join, resolve } from 'node:path';
import { isBuiltInModel } from '../checker/models/registry.ts';
import type { Verdict } from '../checker/verdict.ts';
import { placeOf } from '../history/formats/file-history.ts';
import { exitCodeOf } from '../history/outcome.ts';
import { hasReason } from '../history/reasons/reason.ts';
import { readReproCounts } from '../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import { listDiagramTimes } from '../reports/trial/messages/focus.ts';
import { MESSAGES_MAX, momentsOf } from '../reports/trial/page-data/selection.ts';
import { anomaliesInOrder } from '../reports/trial/primary-anomaly.ts';
import { renderReport } from '../reports/trial/report.ts';
import { anomalyTitle } from '../reports/trial/sentence/anomaly-sentence.ts';
import { asJudged, asRead, type RepeatCommand, type TrialData } from '../reports/trial/trial-data.ts';
import { ordealCommand, WITHOUT_NPX_HINT } from '../runtime/shell-quoting.ts';
import { relativePath } from '../runtime/slashes.ts';
import { traitsOf } from '../world/traits.ts';
import { formatCheckCommand } from './imported/check-command-line.ts';
import { historySourceOf } from './imported/history-source.ts';
import { InputError } from './input-error.ts';
import { remedyFor } from './remedy.ts';
import { formatReplayCommand, isReplTrial } from './repl/record.ts';
import { describeReproRateAt, PROCESS_TRIES, ratesOf } from './repro-rate.ts';
import { shrinkLinks } from './shrunk.ts';
import { isFileName } from './spec/file-name.ts';
import { asVerdict, storedVerdict } from './stored.ts';
import { storedJudging } from './verdict/stored-judging.ts';
import { writeWhole } from './write-file.ts';

export interface WrittenReport {
  readonly reportPath: string | null;
  readonly reportError: string | null;
}

/** The parts of a trial's data that are small. Throws InputError if there is no verdict yet. */
export function trialHead(store: ResultsDatabase, trial: TrialRow) {
  const { id, spec, seed, system, world, workload, nodes, provenance, traceHash, outcome, marks } = trial;
  if (trial.verdict === null || outcome === null)
    throw new InputError(`trial ${id} has no verdict yet (it is ${trial.state})`);
  const source = historySourceOf(trial);
  const lines = source && store.readSourceLines(id);
  const tested = { id: source?.history ?? id, spec, seed, system, world, workload, nodes };
  const times = { startedAt: new Date(trial.startedAt).toISOString(), durationNs: trial.durationNs ?? 0 };
  return {
    trial: { ...tested, ...times, provenance, traceHash, outcome, exitCode: exitCodeOf(outcome) },
    verdict: storedVerdict(trial),
    faults: store.readFaults(id),
    marks,
    ...(source === null ? {} : asRead(source.notes, source.notation)),
    ...(lines && { placeOf: (index: number) => placeOf(index, { lineOf: (at) => lines[at] ?? null }) }),
  };
}

/**
 * Loads a trial's data for its report, leaving out messages far from the times of interest. If `bundle` is given, the
 * report's commands use that file, for readers without the store. Throws InputError if there is no verdict yet.
 */
export function trialData(store: ResultsDatabase, id: string, bundle: string | null = null): TrialData {
  const trial = store.getTrial(id);
  const head = trialHead(store, trial);
  const moments = momentsOf(head.verdict, head.faults, head.trial.durationNs);
  const { messages, total } = store.readMessagesNear(id, moments, MESSAGES_MAX);
  const record: TrialData = {
    ...head,
    operations: asJudged([...store.readOperations(id)], head.verdict),
    nodeEvents: store.readNodeEvents(id),
    messages,
    messageTotal: total,
    ...(bundle === null && remedyFor(head.verdict, head.trial.spec, [id, ...storeFlag(store)])),
    logs: store.readLogLines(id),
    logCommand: ordealCommand('logs', ...(bundle === null ? [id, ...storeFlag(store)] : [bundle])),
    repeat: repeatCommands(store, id, bundle),
    repeatIn: `the folder that contains ${bundle === null ? filesNeeded(store, trial) : 'reports/ and bundles/'}`,
    ...(bundle === null ? {} : { repeatNote: WITHOUT_NPX_HINT }),
  };
  const related =
    trial.outcome === 'violation' ? shrinkLinks(store, { ...trial, anomaly: trial.anomaly ?? titleOf(record) }) : [];
  const data = related.length === 0 ? record : { ...record, related };
  if (messages.length === total) return data;
  // The diagram also looks back at elections and operations, which may lie far from any anomaly.
  const all = [...messages, ...store.readMessagesNear(id, listDiagramTimes(data), MESSAGES_MAX).messages];
  return { ...data, messages: [...new Map(all.map((one) => [`${one.id} ${one.arrivedAt}`, one])).values()] };
}

/** The anomaly that a violation's report is titled with; null for other outcomes. */
export function titleOf(data: TrialData): string | null {
  const [first] = data.trial.outcome === 'violation' ? anomaliesInOrder(data) : [];
  return first === undefined ? null : anomalyTitle(data, first);
}

/**
 * A trial's title for lists. Earlier versions stored none; theirs is derived from the verdict, because operations are
 * slow to load.
 */
export function listedTitle(store: ResultsDatabase, trial: TrialRow): string | null {
  if (trial.anomaly !== null || trial.outcome !== 'violation' || asVerdict(trial.verdict) === null)
    return trial.anomaly;
  return titleOf({ ...trialHead(store, trial), operations: [], nodeEvents: [], messages: [], logs: [], repeat: [] });
}

/** Atomically writes `reports/<id>.html` in the store's directory, and stores its title. */
export function writeReport(store: ResultsDatabase, id: string): WrittenReport {
  const path = join(store.directory, 'reports', `${id}.html`);
  try {
    const data = trialData(store, id);
    const title = titleOf(data);
    if (title !== null) store.saveAnomaly(id, title);
    writeWhole(path, renderReport(data), 'check the results folder');
    store.saveReportPath(id, relativePath(store.directory, path));
    return { reportPath: path, reportError: null };
  } catch (error) {
    if (error instanceof InputError && store.getTrial(id).verdict === null) throw error;
    return { reportPath: null, reportError: error instanceof Error ? error.message : String(error) };
  }
}

/** Suggested commands need --store unless they use this store. */
const DEFAULT_STORE = 'ordeal-data';

/** Uses only the base name, so that a report is byte-identical regardless of the working directory. */
function storeName(store: ResultsDatabase): string {
  return basename(resolve(store.directory));
}

/** An imported history is checked again from its own file. */
function filesNeeded(store: ResultsDatabase, trial: TrialRow): string {
  return historySourceOf(trial)?.history ?? `${storeName(store)}/`;
}

function storeFlag(store: ResultsDatabase): string[] {
  return storeName(store) === DEFAULT_STORE ? [] : ['--store', storeName(store)];
}

function repeatCommands(store: ResultsDatabase, id: string, bundle: string | null): RepeatCommand[] {
  const trial = store.getTrial(id);
  const inStore = storeFlag(store);
  const what = bundle === null ? [trial.id, ...inStore] : [bundle];
  if (trial.workload === null) return checkAgain(trial, inStore);
  if (isReplTrial(trial)) return [...typeAgain(trial), ...(bundle === null ? checkAgain(trial, inStore) : [])];
  const { isDeterministic: repeats } = traitsOf(trial);
  const [rate, earlier] = repeats ? [] : ratesOf(readReproCounts(store.directory, id));
  const condition = trial.provenance.simulated === 'servers' ? ', with the same files and kind of machine' : '';
  const repro: RepeatCommand = {
    name: 'repro',
    command: ordealCommand('repro', ...what),
    expect: repeats
      ? trial.outcome === 'violation' && hasReason(storedVerdict(trial), 'program-unrepeatable')
        ? 'a similar trial: a second run differed, because the program reads something that the simulator does not control'
        : `exactly the same trial, event by event${condition}`
      : rate === undefined
        ? PROCESSES_REPRO[trial.outcome === 'violation' ? 1 : 0]
        : [rate, ...(earlier === undefined ? [] : [earlier])].map(describeReproRateAt).join('; before that, '),
  };
  // A bundle needs no check command, because repro judges it again. There is also no store to export its history from.
  const check = bundle === null ? checkAgain(trial, inStore) : [];
  if (trial.outcome !== 'violation' || trial.provenance.shrunkFrom !== undefined) return [repro, ...check];
  const shrink: RepeatCommand = {
    name: 'shrink',
    command: ordealCommand('shrink', ...what),
    expect: repeats ? 'a smaller trial with the same failure' : PROCESSES_SHRINK,
  };
  return [repro, shrink, ...check];
}

function typeAgain(trial: TrialRow): RepeatCommand[] {
  const command = formatReplayCommand(trial);
  const expect = 'the same commands on an empty cluster; the leader and the timing may differ, and so may the outcome';
  return command === null ? [] : [{ name: 'repro', command, expect }];
}

const PROCESSES_SHRINK =
  'the operations that contradict each other, then a smaller trial with the same failure; the search reruns the trial for several minutes';

/**
 * Scheduling on real processes differs between runs, and a single trial cannot show how often that changes the outcome.
 */
const PROCESSES_REPRO = [
  'the same plan, run again; timing varies, so the outcome may differ',
  `runs the same plan ${PROCESS_TRIES} times and counts how often this failure recurs; not counted yet`,
] as const;

/** The command that checks the history again in the same way. There is none if the model was an object in a test. */
function checkAgain(trial: TrialRow, inStore: readonly string[]): RepeatCommand[] {
  const judging = storedJudging(trial);
  if (!isBuiltInModel(judging.model) && !isFileName(judging.workload ?? judging.model)) return [];
  const source = historySourceOf(trial);
  // Use the original file, because an export loses the format's conventions about initial values.
  const command =
    source === null
      ? `${ordealCommand('export', trial.id, ...inStore)} > history.ndjson; ${formatCheckCommand('history.ndjson', judging)}`
      : formatCheckCommand(source.history, {
          ...judging,
          format: source.format,
          tuples: source.tuples,
          columns: source.columns,
        });
  return [{ name: 'check', command, expect: expectedOfCheck(storedVerdict(trial)) }];
}

/**
 * Says what a recheck should report. This may differ from the verdict, because a history has no node or harness
 * findings.
 */
export function expectedOfCheck({ outcome, anomalies }: Verdict): string {
  const ofClients = anomalies.filter(({ violation }) => violation === 'linearizability').length;
  if (outcome === 'violation' && ofClients === 0)
    return 'checks only what clients saw, and may pass: this anomaly was detected inside the nodes';
  if (ofClients < anomalies.length)
    return 'the anomalies that clients saw; a history omits those detected inside the nodes';
  if (outcome === 'violation') return 'the same verdict on what clients saw';
  return 'judges only what clients saw';
}
