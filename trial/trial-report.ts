/** Gathers a trial's records from the store and writes its report. A rendering failure does not affect the trial. */

import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import type { Verdict } from '../checker/verdict.ts';
import type { Json } from '../history/operation.ts';
import { exitCodeOf } from '../history/outcome.ts';
import { readReproCounts } from '../history/store/repro-counts.ts';
import type { Store } from '../history/store/store.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import { diagramMoments } from '../reports/trial/messages/focus.ts';
import { MESSAGES_MAX, momentsOf } from '../reports/trial/page-data/selection.ts';
import { renderReport } from '../reports/trial/report.ts';
import { asRead, type RepeatCommand, type TrialData } from '../reports/trial/trial-data.ts';
import { ordealCommand, WITHOUT_NPX } from '../runtime/shell-word.ts';
import { checkCommandLine } from './imported/check-command-line.ts';
import { saidOf } from './imported/history-reading.ts';
import { historySourceOf } from './imported/history-source.ts';
import { InputError } from './input-error.ts';
import { describeReproRate, describeReproRateAt, PROCESS_TRIES, ratesOf } from './repro-rate.ts';

export interface WrittenReport {
  readonly reportPath: string | null;
  readonly reportError: string | null;
}

/**
 * Loads a trial's data for its report, leaving out messages far from the times of interest. If `bundle` is given, the report's commands use
 * that file, for readers without the store. Throws InputError if there is no verdict yet.
 */
export function trialData(store: Store, id: string, bundle: string | null = null): TrialData {
  const trial = store.getTrial(id);
  if (trial.verdict === null || trial.outcome === null)
    throw new InputError(`trial ${trial.id} has no verdict yet (it is ${trial.state})`);
  const verdict = trial.verdict as unknown as Verdict;
  const source = historySourceOf(trial);
  const faults = store.readFaults(id);
  const moments = momentsOf(verdict, faults, trial.durationNs ?? 0);
  const { messages, total } = store.readMessagesNear(id, moments, MESSAGES_MAX);
  const data: TrialData = {
    trial: {
      id: source?.history ?? trial.id,
      spec: trial.spec,
      seed: trial.seed,
      system: trial.system,
      world: trial.world,
      workload: trial.workload,
      nodes: trial.nodes,
      startedAt: new Date(trial.startedAt).toISOString(),
      durationNs: trial.durationNs ?? 0,
      provenance: trial.provenance,
      traceHash: trial.traceHash,
      outcome: trial.outcome,
      exitCode: exitCodeOf(trial.outcome),
    },
    verdict,
    operations: [...store.readOperations(id)],
    faults,
    nodeEvents: store.readNodeEvents(id),
    messages,
    messageTotal: total,
    logs: store.readLogLines(id),
    marks: trial.marks,
    repeat: repeatCommands(store, id, bundle),
    ...(source === null ? {} : asRead(source.notes, source.notation)),
    repeatIn: `the folder that contains ${bundle === null ? `${storeName(store)}/` : 'reports/ and bundles/'}`,
    ...(bundle === null ? {} : { repeatNote: WITHOUT_NPX }),
  };
  if (messages.length === total) return data;
  // The diagram also looks back at elections and operations, which may lie far from any anomaly.
  const all = [...messages, ...store.readMessagesNear(id, diagramMoments(data), MESSAGES_MAX).messages];
  return { ...data, messages: [...new Map(all.map((one) => [`${one.id} ${one.arrivedAt}`, one])).values()] };
}

/** Atomically writes `reports/<id>.html` in the store's directory. */
export function writeReport(store: Store, id: string): WrittenReport {
  const directory = join(store.directory, 'reports');
  const path = join(directory, `${id}.html`);
  try {
    mkdirSync(directory, { recursive: true });
    writeFileSync(`${path}.tmp`, renderReport(trialData(store, id)));
    renameSync(`${path}.tmp`, path);
    store.saveReportPath(id, relative(store.directory, path));
    return { reportPath: path, reportError: null };
  } catch (error) {
    if (error instanceof InputError) throw error;
    removeIfThere(`${path}.tmp`);
    return { reportPath: null, reportError: error instanceof Error ? error.message : String(error) };
  }
}

/** Removes a partly written report, which would only waste space on a full disk. */
function removeIfThere(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The parent is missing or is not a directory.
  }
}

/** Suggested commands need --store unless they use this store. */
const DEFAULT_STORE = 'ordeal-data';

/** Uses only the base name, so that a report is byte-identical regardless of the working directory. */
function storeName(store: Store): string {
  return basename(resolve(store.directory));
}

function repeatCommands(store: Store, id: string, bundle: string | null): RepeatCommand[] {
  const trial = store.getTrial(id);
  const name = storeName(store);
  const inStore = name === DEFAULT_STORE ? [] : ['--store', name];
  const what = bundle === null ? [trial.id, ...inStore] : [bundle];
  if (trial.workload === null) return [checkAgain(trial, inStore)];
  const simulated = trial.world === 'simulator';
  const [rate, earlier] = simulated ? [] : ratesOf(readReproCounts(store.directory, id));
  const repro: RepeatCommand = {
    name: 'repro',
    command: ordealCommand('repro', ...what),
    expect: simulated
      ? 'exactly the same trial, event by event'
      : rate === undefined
        ? PROCESSES_REPRO[trial.outcome === 'violation' ? 1 : 0]
        : [rate, ...(earlier === undefined ? [] : [earlier])].map(describeReproRateAt).join('; before that, '),
    ...(rate === undefined ? {} : { rate: describeReproRate(rate) }),
  };
  // A bundle needs no check command, because repro judges it again. There is also no store to export its history from.
  const check = bundle === null ? [checkAgain(trial, inStore)] : [];
  if (trial.outcome !== 'violation') return [repro, ...check];
  const shrink: RepeatCommand = {
    name: 'shrink',
    command: ordealCommand('shrink', ...what),
    expect: simulated ? 'a smaller trial with the same failure' : 'only the operations that contradict each other',
  };
  return [repro, shrink, ...check];
}

/** Scheduling on real processes differs between runs, and a single trial cannot show how often that changes the outcome. */
const PROCESSES_REPRO = [
  'the same plan, run again; timing varies, so the outcome may differ',
  `runs the same plan ${PROCESS_TRIES} times and reports how often this failure recurs; not counted yet. The rate is stored with the trial and shown here (--tries 50 for a better estimate)`,
] as const;

/** Builds the command that rechecks the history with the original settings. For an imported history, it is the only command. */
function checkAgain(trial: TrialRow, inStore: readonly string[]): RepeatCommand {
  const verdict = trial.verdict as unknown as Verdict | null;
  const expect = expectedOfCheck(verdict);
  const model = verdict?.model ?? 'auto';
  const promised = verdict?.isolation === undefined ? {} : { expect: verdict.isolation.expected };
  const source = historySourceOf(trial);
  // Use the original file, because an export loses the format's conventions about initial values.
  if (source !== null) {
    const { history, format } = source;
    return {
      name: 'check',
      command: checkCommandLine(history, { model, format, ...saidOf(source), ...promised }),
      expect,
    };
  }
  const { timeMs, memoryMb } = fieldsOf(fieldsOf(trial.spec).check ?? null);
  const flags = {
    model,
    ...promised,
    ...(typeof timeMs === 'number' ? { timeMs } : {}),
    ...(typeof memoryMb === 'number' ? { memoryMb } : {}),
  };
  const command = `${ordealCommand('export', trial.id, ...inStore)} > history.ndjson; ${checkCommandLine('history.ndjson', flags)}`;
  return { name: 'check', command, expect };
}

function fieldsOf(json: Json): { readonly [name: string]: Json } {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return {};
  return json as { readonly [name: string]: Json };
}

/** Says what a recheck should report. This may differ from the verdict, because a history has no node or harness findings. */
export function expectedOfCheck(verdict: Verdict | null): string {
  const anomalies = verdict?.anomalies ?? [];
  const ofClients = anomalies.filter(({ violation }) => violation === 'linearizability').length;
  if (verdict?.outcome === 'violation' && ofClients === 0)
    return 'checks only what clients saw, and may pass: this anomaly was detected inside the nodes';
  if (ofClients < anomalies.length)
    return 'the anomalies that clients saw; a history omits those detected inside the nodes';
  if (verdict?.outcome === 'violation') return 'the same verdict on what clients saw';
  return 'judges only what clients saw';
}
