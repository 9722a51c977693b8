/** Converts a stored trial to a nightly item: its summary sentence, fingerprint, statistics and saved files. */

import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeBundle } from '../../history/bundle/bundle.ts';
import type { Measurements } from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { computeChartSeries } from '../../reports/trial/page-data/series.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { ordealCommand, quoteForUserShell } from '../../runtime/shell-quoting.ts';
import { openProject, targetsOf } from '../../trial/project/project.ts';
import { filesOf, type WithDefinitions } from '../../trial/spec/definitions.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { traitsOf } from '../../world/traits.ts';
import type { HuntTarget } from '../hunt/hunted.ts';
import type { KeptTrial } from '../keep.ts';
import { fingerprintOf, symptomsOf } from './fingerprint.ts';
import type { ItemResult, Places } from './item.ts';
import { keepNodeOutput } from './node-output.ts';
import { INDEX_FROM_REPORT } from './out-directory.ts';

const SENTENCE_CHARS_MAX = 2000;

/** `again`: the command that reruns the item if there is no bundle. */
export interface ItemNames {
  readonly id: string;
  readonly title: string;
  readonly again: string | null;
}

/** Writes the trial's report to the night's directory, bundles the trial if it failed, and returns its result. */
export function resultOfTrial(
  { id, title, again }: ItemNames,
  trial: KeptTrial,
  { store, places, definitions }: { readonly store: ResultsDatabase; readonly places: Places } & WithDefinitions,
): ItemResult {
  const file = fileNameOf(id);
  const verdict = parseStoredVerdict(store.getTrial(trial.id));
  const failed = verdict.outcome !== 'pass';
  const bundle = failed ? bundleOf(store, trial.id, places, file) : null;
  const data = loadTrialData(store, trial.id, bundle);
  const files = unlistedFiles({ ...(data.trial.spec as HuntTarget), definitions });
  const symptoms = symptomsOf(data);
  return {
    id,
    title,
    outcome: verdict.outcome,
    sentence: describeTrialVerdict(data).slice(0, SENTENCE_CHARS_MAX),
    fingerprint: symptoms[0] ?? fingerprintOf(verdict, { system: data.trial.system }),
    ...(symptoms.length > 0 && { symptoms }),
    ...(failed && keepNodeOutput(store, trial.id, places.out, `reports/${file}`)),
    trial: trial.id,
    seed: data.trial.seed,
    report:
      trial.reportPath === null
        ? null
        : reportOf(bundle === null ? withoutStore(data, again) : withFiles(data, files), places, file),
    bundle,
    again: bundle === null ? again : ordealCommand('repro', bundle, ...files),
    measures: measuresOf(data),
  };
}

/** Converts an item's ID to a name that is safe for file systems and shells. */
export function fileNameOf(id: string): string {
  return id.replace(/[^\w+.-]+/g, '-').slice(0, 150);
}

function bundleOf(store: ResultsDatabase, id: string, places: Places, file: string): string {
  mkdirSync(join(places.out, 'bundles'), { recursive: true });
  writeBundle(store, id, join(places.out, 'bundles', `${file}.ordeal`));
  return `bundles/${file}.ordeal`;
}

/**
 * Shows a command that runs the trial from scratch. It is needed if there is no usable bundle, since downloads have no
 * store.
 */
function withoutStore(data: TrialData, command: string | null): TrialData {
  const repeat = command === null ? [] : [{ name: 'repro', command, expect: null } as const];
  return { ...data, repeat, logCommand: undefined, repeatIn: 'the project in which the night ran' };
}

/** A bundle may not load files, so its commands name those that the configuration does not. */
function unlistedFiles(spec: HuntTarget): string[] {
  const files = filesOf(spec);
  const listed = files.length === 0 ? [] : targetsOf(openProject().config);
  return files.flatMap(({ role, name }) => (listed.some((target) => target[role] === name) ? [] : [`--${role}`, name]));
}

function withFiles(data: TrialData, files: readonly string[]): TrialData {
  if (data.trial.provenance.files === undefined) return data;
  const repeat = data.repeat.map((one) => ({
    ...one,
    command: [one.command, ...files.map(quoteForUserShell)].join(' '),
  }));
  return {
    ...data,
    repeat,
    repeatNote: 'If that folder is outside your project, type it in the project and give the path to the bundle.',
  };
}

/** Writes the trial's page into the night's directory. */
function reportOf(data: TrialData, { out, date }: Places, file: string): string {
  // The store's other reports are not in this folder.
  const related = [
    { text: date === undefined ? 'All results of this night' : `Night of ${date}`, href: INDEX_FROM_REPORT },
    ...(data.trial.outcome === 'pass' ? [] : [{ text: 'The whole log', href: `${file}/log.txt` }]),
    ...(data.related ?? []).map(({ text }) => ({ text, href: null })),
  ];
  const target = join(out, 'reports', `${file}.html`);
  mkdirSync(join(out, 'reports'), { recursive: true });
  writeFileSync(`${target}.tmp`, renderReport({ ...data, related }));
  renameSync(`${target}.tmp`, target);
  return `reports/${file}.html`;
}

function measuresOf(data: TrialData): Measurements {
  const { trial, verdict, operations, faults } = data;
  const { overall, recoveries } = computeChartSeries(operations, faults, data.nodeEvents, trial.durationNs);
  const recovered = recoveries.flatMap(({ recoveredAfterNs }) => recoveredAfterNs ?? []);
  const simulated = !traitsOf(trial).hasRealTime;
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
    faultsBit: faults.filter(({ bit }) => bit).length,
  };
}
