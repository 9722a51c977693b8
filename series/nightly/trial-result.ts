/**
 * Converts a stored trial to the result of an item of a nightly run: its summary sentence, fingerprint and statistics.
 * It also writes the trial's report to the output directory and, unless it passed, its bundle (the whole trial in one
 * file, for `ordeal repro`).
 */

import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { writeBundle } from '../../history/bundle/bundle.ts';
import { namesOfFault } from '../../history/fault-names.ts';
import type { Measurements } from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { DEFAULT_OUT } from '../../reports/nightly/default-out.ts';
import { computeChartSeries } from '../../reports/trial/page-data/series.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { quoteForUserShell } from '../../runtime/shell-quoting.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import { openProject, targetsOf } from '../../trial/project/project.ts';
import { buildConfigFlag } from '../../trial/project/root.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';
import { filesOf, type WithDefinitions } from '../../trial/spec/definitions.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { markBypassedFaults } from '../../trial/verdict/gaps.ts';
import { isSimulated } from '../../world/name.ts';
import type { Failure } from '../failure/failure.ts';
import type { HuntTarget } from '../hunt/target.ts';
import { fingerprintOf } from '../identity/fingerprint.ts';
import type { KeptTrial } from '../import-bundle.ts';
import type { ItemResult, OutputPaths } from './item.ts';
import { exportNodeOutput } from './node-output.ts';
import { INDEX_FROM_REPORT } from './out-directory.ts';

const SENTENCE_CHARS_MAX = 2000;

/** `again`: the command that reruns the item if there is no bundle. */
export interface ItemNames {
  readonly id: string;
  readonly title: string;
  readonly again: string | null;
}

export interface ExportContext extends WithDefinitions {
  readonly store: ResultsDatabase;
  readonly paths: OutputPaths;
}

/**
 * Writes the trial's report to the nightly run's directory, bundles the trial if it did not pass, and returns its
 * result. The bundle carries `failure`.
 */
export function exportTrialResult(
  { id, title, again: rerunCommand }: ItemNames,
  trial: KeptTrial,
  { store: database, paths, definitions }: ExportContext,
  failure?: Failure,
): ItemResult {
  const file = fileNameOf(id);
  const verdict = parseStoredVerdict(database.getTrial(trial.id));
  const failed = verdict.outcome !== 'pass';
  const bundle = failed ? exportBundle(database, trial.id, paths, file, failure) : null;
  const data = loadTrialData(database, trial.id, bundle && `${DEFAULT_OUT}/${bundle}`);
  const fileFlags = buildFileFlags(paths, filesOf({ ...(data.trial.spec as HuntTarget), definitions }));
  const shown = bundle === null ? withRerunCommand(data, rerunCommand) : withFileFlags(data, fileFlags);
  return {
    id,
    title,
    outcome: verdict.outcome,
    sentence: describeTrialVerdict(data).slice(0, SENTENCE_CHARS_MAX),
    fingerprint: fingerprintOf(verdict, { system: data.trial.system }),
    ...(verdict.outcome === 'violation' && { faultsBeforeFailure: listFaultsBeforeFailure(data) }),
    ...(failed && exportNodeOutput(database, trial.id, paths.out, `reports/${file}`)),
    trial: trial.id,
    seed: data.trial.seed,
    report: trial.reportPath === null ? null : exportReport(shown, paths, file),
    bundle,
    ...(failed && { isExact: isSimulated(data.trial) }),
    again: bundle === null ? rerunCommand : formatNextStep('found', bundle, ...fileFlags),
    measures: computeMeasures(data),
  };
}

/** Exports the trial of an open failure again, as the item `id`. It needs none of the user's files. */
export function exportEarlierTrial(id: string, trial: TrialRow, failure: Failure, { store, paths }: ExportContext) {
  const file = fileNameOf(id);
  const bundle = exportBundle(store, trial.id, paths, file, failure);
  const data = loadTrialData(store, trial.id, `${DEFAULT_OUT}/${bundle}`);
  const fileFlags = buildFileFlags(paths, (trial.provenance.files ?? []) as readonly NamedFile[]);
  return {
    ...exportNodeOutput(store, trial.id, paths.out, `reports/${file}`),
    trial: trial.id,
    seed: trial.seed,
    report: exportReport(withFileFlags(data, fileFlags), paths, file),
    bundle,
    isExact: isSimulated(trial),
    again: formatNextStep('found', bundle, ...fileFlags),
  };
}

/** A fault gets its proof when it has healed, which a kill never does if the node crashes while it restarts. */
export function listFaultsBeforeFailure({ faults, verdict }: TrialData): string[] {
  const struck = markBypassedFaults(faults, verdict.coverage).filter((fault) => !showsNoEffect(fault));
  return [...new Set(struck.flatMap(namesOfFault))];
}

/** Converts an item's ID to a name that is safe for file systems and shells. */
export function fileNameOf(id: string): string {
  return id.replace(/[^\w+.-]+/g, '-').slice(0, 150);
}

function exportBundle(
  database: ResultsDatabase,
  id: string,
  paths: OutputPaths,
  file: string,
  failure?: Failure,
): string {
  mkdirSync(join(paths.out, 'bundles'), { recursive: true });
  writeBundle(database, id, join(paths.out, 'bundles', `${file}.ordeal`), failure);
  return `bundles/${file}.ordeal`;
}

/**
 * Makes the report show a command that runs the trial from scratch. That is needed without a bundle, because downloaded
 * results have no database.
 */
function withRerunCommand(data: TrialData, command: string | null): TrialData {
  const commands = command === null ? [] : [{ name: 'repro', command, expect: null } as const];
  return {
    ...data,
    repeat: commands,
    logCommand: undefined,
    exportCommand: undefined,
    repeatIn: 'the project of the nightly run',
  };
}

type NamedFile = Pick<UserFileRecord, 'role' | 'name'>;

/**
 * A bundle is not allowed to load code by itself. Returns the flags that name the configuration, and the user's files
 * which that does not list.
 */
function buildFileFlags({ config }: OutputPaths, files: readonly NamedFile[]): string[] {
  const listed = files.length === 0 ? [] : targetsOf(openProject().config);
  const unlisted = files.filter(({ role, name }) => !listed.some((target) => target[role] === name));
  return [...buildConfigFlag(config), ...unlisted.flatMap(({ role, name }) => [`--${role}`, name])];
}

function withFileFlags(data: TrialData, fileFlags: readonly string[]): TrialData {
  const flags = fileFlags.map((flag) => ` ${quoteForUserShell(flag)}`).join('');
  const commands = data.repeat.map((entry) => ({
    ...entry,
    command: entry.command + flags,
  }));
  return { ...data, repeat: commands };
}

/** Writes the trial's page into the nightly run's directory. */
function exportReport(data: TrialData, { out, date }: OutputPaths, file: string): string {
  // The reports of related trials are not in this folder, so they get no links.
  const related = [
    {
      text: date === undefined ? 'All results of this nightly run' : `Nightly run of ${date}`,
      href: INDEX_FROM_REPORT,
    },
    ...(data.trial.outcome === 'pass' ? [] : [{ text: 'The whole log', href: `${file}/log.txt` }]),
    ...(data.related ?? []).map(({ text }) => ({ text, href: null })),
  ];
  const target = join(out, 'reports', `${file}.html`);
  mkdirSync(join(out, 'reports'), { recursive: true });
  writeFileSync(`${target}.tmp`, renderReport({ ...data, related }));
  renameSync(`${target}.tmp`, target);
  return `reports/${file}.html`;
}

function computeMeasures(data: TrialData): Measurements {
  const { trial, verdict, operations, faults } = data;
  const { overall, recoveries } = computeChartSeries(operations, faults, data.nodeEvents, trial.durationNs);
  const recovered = recoveries.flatMap(({ recoveredAfterNs }) => recoveredAfterNs ?? []);
  const simulated = isSimulated(trial);
  return {
    operations: verdict.statistics.operations,
    seeds: simulated ? 1 : 0,
    virtualNs: simulated ? trial.durationNs : null,
    checkMs: verdict.statistics.ms,
    p50Ns: overall?.p50 ?? null,
    p99Ns: overall?.p99 ?? null,
    recoveryNs: recovered.length === 0 ? null : Math.max(...recovered),
    detectedMs: null,
    faults: faults.length,
    faultsBit: faults.filter(({ tookEffect }) => tookEffect).length,
  };
}
