/** Names what differs between the record of simulated programs and their rerun, the user's own files first. */

import path from 'node:path';
import { reasonsOf } from '../../history/reasons/reason.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { shortened } from '../../reports/wording.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { type Software, type SoftwareKind, softwareSchema } from '../../trial/environment/software.ts';
import { getRecordedVariables } from '../../trial/environment/spec-variables.ts';
import { isRuntimeSetting } from '../../trial/environment/variable-safety.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';

export interface Difference {
  readonly of: SoftwareKind | 'variables' | 'simulator' | 'processor';
  /** All the files or variables. The text names only a few. */
  readonly names: readonly string[];
  readonly text: string;
}

export interface Rerun {
  readonly software: Software | undefined;
  readonly traceHash: string | null;
  readonly hasOnlyRecordedVariables?: boolean | undefined;
  /** Says that a server has written a file that outlasts the trial. */
  readonly lastingFile?: string | undefined;
}

const NAMES_MAX = 3;
const TITLES = { own: 'your files', interpreters: 'programs', libraries: 'libraries' };

export const softwareIn = ({ provenance }: TrialRow): Software | undefined =>
  softwareSchema.safeParse(provenance.software).data;

export const asRerun = (trial: TrialRow): Rerun => ({
  software: softwareIn(trial),
  traceHash: trial.traceHash,
  hasOnlyRecordedVariables: trial.provenance.hasOnlyRecordedVariables === true,
  lastingFile: reasonsOf(parseStoredVerdict(trial)).find(({ code }) => code === 'file-outlasts-trial')?.text,
});

/** `before` is undefined for the records of earlier releases. */
export function differencesOf(spec: CompleteSpec, before: Software | undefined, rerun: Rerun): Difference[] {
  const { software: now } = rerun;
  if (now === undefined) return [];
  const simulator = told('simulator', [], 'the simulator has changed since this was recorded');
  if (before === undefined) return [simulator];
  const processor = told('processor', [], `the processor: ${now.processor} instead of ${before.processor}`);
  return [
    ...ofFiles('own', before, now),
    // With such a file, runs differ anyway, and so tell nothing about variables.
    ...(rerun.lastingFile === undefined ? ofVariables(spec, rerun) : [told('own', [], rerun.lastingFile)]),
    ...ofFiles('interpreters', before, now),
    ...ofFiles('libraries', before, now),
    ...(before.simulator === now.simulator ? [] : [simulator]),
    ...(before.processor === now.processor ? [] : [processor]),
  ];
}

/** A file that has only moved is the same file. */
function ofFiles(kind: SoftwareKind, before: Software, now: Software): Difference[] {
  const gone = unmatched(before[kind], now);
  const come = unmatched(now[kind], before);
  const isAmong = (names: string[], name: string) => names.some((one) => path.basename(one) === path.basename(name));
  const dropped = gone.filter((name) => !isAmong(come, name));
  const names = [...come, ...dropped];
  if (names.length === 0) return [];
  if (kind === 'interpreters' && gone.length > 0 && come.length > 0 && String(gone) !== String(come))
    return [told(kind, names, `${TITLES[kind]}: ${few(come)} instead of ${few(gone)}`)];
  const parts = Object.entries({
    changed: come.filter((name) => isAmong(gone, name)),
    'newly loaded': come.filter((name) => !isAmong(gone, name)),
    'no longer loaded': dropped,
  })
    .filter(([, files]) => files.length > 0)
    .map(([how, files]) => `${few(kind === 'libraries' ? files.map((one) => path.basename(one)) : files)} ${how}`);
  return [told(kind, names, `${TITLES[kind]}: ${parts.join('; ')}`)];
}

function unmatched(files: Software[SoftwareKind], { own, interpreters, libraries }: Software): string[] {
  const others = { ...own, ...interpreters, ...libraries };
  const digests = new Set(Object.values(others));
  return Object.entries(files)
    .filter(([name, digest]) => (Object.hasOwn(others, name) ? others[name] !== digest : !digests.has(digest)))
    .map(([name]) => name);
}

function ofVariables(spec: CompleteSpec, { traceHash, hasOnlyRecordedVariables }: Rerun): Difference[] {
  const { variables, withheld } = getRecordedVariables(spec);
  const isSame = traceHash === spec.environment?.trace;
  const replaced = Object.entries(variables)
    .filter(([name, value]) => (process.env[name] ?? (isRuntimeSetting(name, value) ? value : null)) !== value)
    .map(([name]) => name);
  const unset = isSame ? [] : withheld.filter((name) => process.env[name] === undefined);
  const unknown = isSame ? [] : withheld.filter((name) => !unset.includes(name));
  const parts = [
    replaced.length > 0 && `nodes got the recorded ${few(replaced.map((name) => `${name}=${variables[name]}`))}`,
    hasOnlyRecordedVariables && 'those of this shell change the trial, and were left out',
    (replaced.length > 0 || hasOnlyRecordedVariables) &&
      !trialTraits(spec).simulatesServers &&
      '--set env.NAME=VALUE sets one',
    unset.length > 0 && `${unset.join(', ')} not set here`,
    unknown.length > 0 && `perhaps ${few(unknown)}, recorded without a value`,
    !isSame && spec.environment?.isConfirmed === false && 'perhaps some that were not recorded',
  ].filter(Boolean);
  const names = [...replaced, ...unset, ...unknown];
  return parts.length === 0 ? [] : [told('variables', names, `variables: ${parts.join('; ')}`)];
}

const few = (names: readonly string[]): string =>
  names.slice(0, NAMES_MAX).join(', ') + (names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '');

function told(of: Difference['of'], names: readonly string[], text: string): Difference {
  return { of, names, text: shortened(escapeToOneLine(text), 400) };
}
