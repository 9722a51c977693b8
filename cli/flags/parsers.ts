/**
 * Parsers of flag values, and the output flags that commands share. Each error says what was given and what was
 * expected.
 */

import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseColumns } from '../../history/formats/dialect/columns.ts';
import type { Json } from '../../history/operation.ts';
import { OUTCOMES, type TrialOutcome } from '../../history/trial-records.ts';
import { parseLooseJson } from '../../trial/imported/loose-json.ts';
import { describeUnknownName, InputError } from '../../trial/input-error.ts';
import { parseDuration } from '../../trial/spec/duration.ts';
import { joinRepeatedFlag, parseDurationFlag, parseIntegerFlag, parseListFlag } from '../../trial/spec/flag-values.ts';

/** A positive integer, for limits where 0 makes no sense. */
export function parsePositiveFlag(text: string): number {
  const number = parseIntegerFlag(text);
  if (number === 0) throw new InvalidArgumentError('the limit cannot be 0; write 1 or more.');
  return number;
}

/** More threads would take gigabytes of memory and exceed any likely core count. */
const THREADS_MAX = 64;

export function parseThreadsFlag(text: string): number {
  const threads = parseIntegerFlag(text);
  if (threads === 0 || threads > THREADS_MAX) throw new InputError(`--threads: give 1 to ${THREADS_MAX}`);
  return threads;
}

export const createThreadsOption = (): Option =>
  new Option('--threads <n>', 'the most trials to run at once (default: as many as the machine can handle)').argParser(
    parseThreadsFlag,
  );

export function parsePositiveDurationFlag(text: string): number {
  const milliseconds = parseDurationFlag(text);
  if (milliseconds <= 0) throw new InvalidArgumentError('the limit cannot be 0; write for example 500ms.');
  return milliseconds;
}

const DAY_MS = 86_400_000;

/** A duration that may also be given in days, in milliseconds. */
export function parseAgeFlag(text: string): number {
  const milliseconds = /^\d+(\.\d+)?d$/.test(text) ? Number.parseFloat(text) * DAY_MS : parseDuration(text);
  if (milliseconds === null) throw new InvalidArgumentError(`"${text}" is not an age; write for example 30d or 12h.`);
  return milliseconds;
}

/** Parses "pass,vacuous"; repeating the flag appends. */
export function parseOutcomesFlag(text: string, previous?: readonly TrialOutcome[]): TrialOutcome[] {
  return parseListFlag(text, previous).map((name) => {
    const outcome = OUTCOMES.find((candidate) => candidate === name);
    if (outcome === undefined) throw new InvalidArgumentError(`${describeUnknownName('outcome', name, OUTCOMES)}.`);
    return outcome;
  });
}

/** Parses JSON, reading a bare word as a string. The result is wrapped because commander treats null as no value. */
export function parseJsonFlag(text: string): { readonly value: Json } {
  const value = parseLooseJson(text);
  if (value === undefined)
    throw new InvalidArgumentError(`"${text}" is not JSON; write for example 0, "text" or null.`);
  if (value === text && /\.(?:json|edn)$/i.test(text))
    throw new InvalidArgumentError(`"${text}" looks like a file; give the JSON itself, as in "$(cat ${text})".`);
  return { value };
}

/** Validates a mapping such as "process=client,f=op"; repeating the flag appends. */
export function parseColumnsFlag(text: string, previous?: string): string {
  try {
    parseColumns(text);
  } catch (error) {
    throw new InvalidArgumentError(error instanceof Error ? error.message : String(error));
  }
  return joinRepeatedFlag(text, previous);
}

export const DEFAULT_RESULTS_FOLDER = 'ordeal-data';

/** Returns the --store arguments to add to a suggested command. The default results folder needs none. */
export function buildStoreArgs(directory: string): readonly string[] {
  return directory === DEFAULT_RESULTS_FOLDER ? [] : ['--store', directory];
}

export interface OutputFlags {
  /** The results folder, which holds the results database and the reports. */
  readonly store: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
  readonly verbose?: boolean;
}

export const createVerboseOption = (): Option => new Option('--verbose', 'print all details, and more progress');

export const createQuietOption = (): Option => new Option('--quiet', 'no progress on standard error');

/** For commands that run trials. `json` says what `--json` prints. */
export function addOutputFlags(command: Command, json = 'one JSON object'): Command {
  return command
    .option('--store <dir>', 'the results folder, for trials and their reports', DEFAULT_RESULTS_FOLDER)
    .option('--json', `print ${json} instead of text`)
    .addOption(createVerboseOption())
    .addOption(createQuietOption());
}
