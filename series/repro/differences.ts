/**
 * Explains why a simulated program may behave differently than when its trial was recorded. It compares what both runs
 * depended on: the user's own files, environment variables, interpreters, libraries, the simulator and the processor.
 * `ordeal repro` and the corpus print the differences in that order.
 */

import path from 'node:path';
import { reasonsOf } from '../../history/reasons/reason.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { truncate } from '../../runtime/text.ts';
import { type Software, type SoftwareKind, softwareSchema } from '../../trial/environment/software.ts';
import { getRecordedVariables } from '../../trial/environment/spec-variables.ts';
import { isRuntimeSetting } from '../../trial/environment/variable-safety.ts';
import { collectProvenance, isRecordedByThisCode } from '../../trial/provenance.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { parseStoredSpec, parseStoredVerdict } from '../../trial/stored.ts';
import type { RepeatResult } from './repeat-trial.ts';

export interface EnvironmentDifference {
  readonly of: SoftwareKind | 'variables' | 'simulator' | 'processor';
  /** All the files or variables. The text names only a few. */
  readonly names: readonly string[];
  readonly text: string;
}

export interface RerunEnvironment {
  readonly software: Software | undefined;
  readonly traceHash: string | null;
  readonly hasOnlyRecordedVariables?: boolean | undefined;
  /** Says that a server has written a file that outlasts the trial. */
  readonly leftoverFileWarning?: string | undefined;
}

const NAMES_MAX = 3;
const TITLES = { own: 'your files', interpreters: 'programs', libraries: 'libraries' };

export const readRecordedSoftware = ({ provenance }: TrialRow): Software | undefined =>
  softwareSchema.safeParse(provenance.software).data;

export const readRerunEnvironment = (trial: TrialRow): RerunEnvironment => ({
  software: readRecordedSoftware(trial),
  traceHash: trial.traceHash,
  hasOnlyRecordedVariables: trial.provenance.hasOnlyRecordedVariables === true,
  leftoverFileWarning: reasonsOf(parseStoredVerdict(trial)).find(({ code }) => code === 'file-outlasts-trial')?.text,
});

/** `before` is undefined if the record does not name its software. */
export function findEnvironmentDifferences(
  spec: CompleteSpec,
  before: Software | undefined,
  rerun: RerunEnvironment,
): EnvironmentDifference[] {
  const { software: now } = rerun;
  if (now === undefined) return [];
  const simulator = createDifference('simulator', [], 'the simulator has changed since this was recorded');
  if (before === undefined) return [simulator];
  const processor = createDifference('processor', [], `the processor: ${now.processor} instead of ${before.processor}`);
  return [
    ...diffFiles('own', before, now),
    // A leftover file makes runs differ anyway, so a different trace says nothing about the variables.
    ...(rerun.leftoverFileWarning === undefined
      ? diffVariables(spec, rerun)
      : [createDifference('own', [], rerun.leftoverFileWarning)]),
    ...diffFiles('interpreters', before, now),
    ...diffFiles('libraries', before, now),
    ...(before.simulator === now.simulator ? [] : [simulator]),
    ...(before.processor === now.processor ? [] : [processor]),
  ];
}

/** Compares the loaded files of one kind by their digests. A file that has only moved counts as unchanged. */
function diffFiles(kind: SoftwareKind, before: Software, now: Software): EnvironmentDifference[] {
  const onlyBefore = findUnmatchedFiles(before[kind], now);
  const onlyNow = findUnmatchedFiles(now[kind], before);
  const hasBasename = (names: string[], name: string) =>
    names.some((file) => path.basename(file) === path.basename(name));
  const dropped = onlyBefore.filter((name) => !hasBasename(onlyNow, name));
  const names = [...onlyNow, ...dropped];
  if (names.length === 0) return [];
  if (kind === 'interpreters' && onlyBefore.length > 0 && onlyNow.length > 0 && String(onlyBefore) !== String(onlyNow))
    return [
      createDifference(
        kind,
        names,
        `${TITLES[kind]}: ${formatShortList(onlyNow)} instead of ${formatShortList(onlyBefore)}`,
      ),
    ];
  const parts = Object.entries({
    changed: onlyNow.filter((name) => hasBasename(onlyBefore, name)),
    'newly loaded': onlyNow.filter((name) => !hasBasename(onlyBefore, name)),
    'no longer loaded': dropped,
  })
    .filter(([, files]) => files.length > 0)
    .map(
      ([change, files]) =>
        `${formatShortList(kind === 'libraries' ? files.map((file) => path.basename(file)) : files)} ${change}`,
    );
  return [createDifference(kind, names, `${TITLES[kind]}: ${parts.join('; ')}`)];
}

function findUnmatchedFiles(files: Software[SoftwareKind], { own, interpreters, libraries }: Software): string[] {
  const others = { ...own, ...interpreters, ...libraries };
  const digests = new Set(Object.values(others));
  return Object.entries(files)
    .filter(([name, digest]) => (Object.hasOwn(others, name) ? others[name] !== digest : !digests.has(digest)))
    .map(([name]) => name);
}

/**
 * Compares the recorded environment with this shell's. Of `withheld` variables, only the names were recorded.
 * `isConfirmed` says whether the recorded variables alone were shown to reproduce the trace.
 */
function diffVariables(
  spec: CompleteSpec,
  { traceHash, hasOnlyRecordedVariables }: RerunEnvironment,
): EnvironmentDifference[] {
  const { variables, withheld } = getRecordedVariables(spec);
  const isSameTrace = traceHash === spec.environment?.trace;
  const replaced = Object.entries(variables)
    .filter(([name, value]) => (process.env[name] ?? (isRuntimeSetting(name, value) ? value : null)) !== value)
    .map(([name]) => name);
  const unset = isSameTrace ? [] : withheld.filter((name) => process.env[name] === undefined);
  const unknown = isSameTrace ? [] : withheld.filter((name) => !unset.includes(name));
  const parts = [
    replaced.length > 0 &&
      `nodes got the recorded ${formatShortList(replaced.map((name) => `${name}=${variables[name]}`))}`,
    hasOnlyRecordedVariables && 'those of this shell change the trial, and were left out',
    (replaced.length > 0 || hasOnlyRecordedVariables) &&
      worldKindOf(spec) !== 'servers' &&
      '--set env.NAME=VALUE sets one',
    unset.length > 0 && `${unset.join(', ')} not set here`,
    unknown.length > 0 && `perhaps ${formatShortList(unknown)}, recorded without a value`,
    !isSameTrace && spec.environment?.isConfirmed === false && 'perhaps some that were not recorded',
  ].filter(Boolean);
  const names = [...replaced, ...unset, ...unknown];
  return parts.length === 0 ? [] : [createDifference('variables', names, `variables: ${parts.join('; ')}`)];
}

const formatShortList = (names: readonly string[]): string =>
  names.slice(0, NAMES_MAX).join(', ') + (names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '');

function createDifference(
  of: EnvironmentDifference['of'],
  names: readonly string[],
  text: string,
): EnvironmentDifference {
  return { of, names, text: truncate(escapeToOneLine(text), 400) };
}

/** Returns a warning if the trial was recorded by a different version of the code, and null otherwise. */
export function describeVersionChange({ provenance: recorded }: Pick<TrialRow, 'provenance'>): string | null {
  if (isRecordedByThisCode(recorded)) return null;
  const formatCommit = (commit: unknown): string => (typeof commit === 'string' ? commit : 'an unknown commit');
  const { commit, version } = collectProvenance();
  if (typeof recorded.version === 'string' && recorded.version !== version)
    return `the trial was recorded by different code: Ordeal ${recorded.version}, this is ${version}`;
  return commit === recorded.commit
    ? `the trial was recorded by different code: both are based on ${formatCommit(commit)}, but uncommitted changes differ`
    : `the trial was recorded by different code: ${formatCommit(recorded.commit)}, this is ${formatCommit(commit)}`;
}

/** Programs that no longer serve, as they did in the record, may have met a certificate from after the trial's date. */
export function suggestNewDate(
  trial: TrialRow & WithDefinitions,
  { trials }: Pick<RepeatResult, 'trials'>,
): string | null {
  const { date } = parseStoredSpec(trial);
  const hasStoppedWorking = trials.some(
    ({ outcome, reasons }) =>
      outcome !== trial.outcome &&
      (outcome === 'broken' || outcome === 'vacuous') &&
      reasons.every(({ code }) => code !== 'simulator-unavailable'),
  );
  if (date === undefined || !hasStoppedWorking || Date.parse(date) > Date.now()) return null;
  return `the simulated clocks begin at the recorded date (${date}); if a certificate is newer, add --date now`;
}
