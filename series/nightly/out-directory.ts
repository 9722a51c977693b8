/** A nightly run's output directory. Preparing it leaves unrelated files alone, and every write is atomic. */

import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory } from '../../history/store/directory.ts';
import type { NightlyRun } from '../../history/store/nightly-run.ts';
import { buildBisectCommand } from '../../reports/nightly/commit-range.ts';
import { renderIndex } from '../../reports/nightly/index-page.ts';
import { renderJUnit } from '../../reports/nightly/junit.ts';
import { describeNightlyRun, nightlyExitCodeOf, nightlyOutcomeOf } from '../../reports/nightly/outcome.ts';
import type { NightlyPage } from '../../reports/nightly/page-data.ts';
import { renderSummary, SUMMARY_HEAD } from '../../reports/nightly/summary.ts';
import type { NightlyFailure } from '../../reports/nightly/trends.ts';
import { InputError } from '../../trial/input-error.ts';
import { createWriteError } from '../../trial/write-file.ts';

export const RESULT_FILE = 'result.json';
export const INDEX_FROM_REPORT = '../index.html';
/** Everything that a nightly run writes. These entries are removed before the next nightly run. */
const OUTPUT_NAMES = [RESULT_FILE, 'junit.xml', 'summary.md', 'index.html', 'reports', 'bundles', 'shards'];
/** Where a nightly run that cannot start puts the earlier results, so that nobody takes them for its own. */
const PREVIOUS_RUN_FOLDER = 'previous-night';

/**
 * Creates the directory, or clears an earlier nightly run's output. Throws InputError if it is not empty but holds no
 * nightly run's result.
 */
export function prepareOutputDirectory(directory: string): void {
  try {
    claimDirectory(directory);
    if (hasNightlyOutput(join(directory, PREVIOUS_RUN_FOLDER)))
      rmSync(join(directory, PREVIOUS_RUN_FOLDER), { recursive: true });
    for (const name of OUTPUT_NAMES) rmSync(join(directory, name), { recursive: true, force: true });
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw createWriteError(directory, error, 'give --out another directory');
  }
}

/** Creates the directory. Throws InputError if it holds unrelated files and no nightly output. */
function claimDirectory(directory: string): void {
  makeDirectory(directory);
  const unrelated = readdirSync(directory).find((name) => !OUTPUT_NAMES.includes(name) && !name.endsWith('.tmp'));
  if (unrelated !== undefined && !hasNightlyOutput(directory))
    throw new InputError(
      `${directory} contains files that are not nightly output (${unrelated}): give --out an empty or a new directory`,
    );
}

function hasNightlyOutput(directory: string): boolean {
  if (existsSync(join(directory, RESULT_FILE))) return true;
  const summary = join(directory, 'summary.md');
  return existsSync(summary) && readFileSync(summary, 'utf8').startsWith(SUMMARY_HEAD);
}

/**
 * Writes the summary of a run that could not finish. Unless it `hasResults`, those in the directory are an earlier
 * run's, and are moved aside.
 */
export function writeOnlySummary(directory: string, summary: string, hasResults: boolean): void {
  claimDirectory(directory);
  if (!hasResults && existsSync(join(directory, RESULT_FILE))) {
    makeDirectory(join(directory, PREVIOUS_RUN_FOLDER));
    for (const name of OUTPUT_NAMES.filter((entry) => existsSync(join(directory, entry))))
      renameSync(join(directory, name), join(directory, PREVIOUS_RUN_FOLDER, name));
  }
  writeFileSync(join(directory, 'summary.md'), summary);
}

/** A failure as it appears in JSON output. `out` is the path of the output directory, for the bisect command. */
export function buildFailureJson(run: NightlyRun, failure: NightlyFailure, out?: string) {
  const { fingerprint, memory, items, expected, range } = failure;
  const bisect = buildBisectCommand(run, failure, out);
  return {
    ...fingerprint,
    new: memory.seenOn === 0,
    memory,
    expected,
    range,
    bisect,
    items: items.map(({ id }) => id),
  };
}

/**
 * Writes the JUnit file, summary, page and result, each atomically. The result comes last, as it signals that the
 * others exist.
 */
export function writeNightlyOutput(directory: string, page: NightlyPage): void {
  const { night: run, failures, gone, untested, gaps } = page;
  const result = {
    outcome: nightlyOutcomeOf(run),
    exitCode: nightlyExitCodeOf(run),
    sentence: describeNightlyRun(run),
    failures: failures.map((failure) => buildFailureJson(run, failure)),
    gaps,
    gone,
    untested,
    night: run,
  };
  const files: readonly (readonly [name: string, text: string])[] = [
    ['junit.xml', renderJUnit(run)],
    ['summary.md', renderSummary(page)],
    ['index.html', renderIndex(page)],
    [RESULT_FILE, `${JSON.stringify(result, null, 1)}\n`],
  ];
  for (const [name, text] of files) {
    writeFileSync(join(directory, `${name}.tmp`), text);
    renameSync(join(directory, `${name}.tmp`), join(directory, name));
  }
}

/** Reads a directory's result file. Returns null if the nightly run never wrote one. */
export function readResult(directory: string): string | null {
  try {
    return readFileSync(join(directory, RESULT_FILE), 'utf8');
  } catch {
    return null;
  }
}
