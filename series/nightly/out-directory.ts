/** A night's output directory. Preparing it leaves unrelated files alone, and every write is atomic. */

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
/** Everything that a night writes. These entries are removed before the next night. */
const WRITTEN = [RESULT_FILE, 'junit.xml', 'summary.md', 'index.html', 'reports', 'bundles', 'shards'];
/** Where a night that cannot start puts the earlier results, so that nobody takes them for its own. */
const PREVIOUS = 'previous-night';

/**
 * Creates the directory, or clears an earlier night's output. Throws InputError if it is not empty but holds no night's
 * result.
 */
export function prepareOut(directory: string): void {
  try {
    claim(directory);
    if (holdsNight(join(directory, PREVIOUS))) rmSync(join(directory, PREVIOUS), { recursive: true });
    for (const name of WRITTEN) rmSync(join(directory, name), { recursive: true, force: true });
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw createWriteError(directory, error, 'give --out another directory');
  }
}

function claim(directory: string): void {
  makeDirectory(directory);
  const strange = readdirSync(directory).find((name) => !WRITTEN.includes(name) && !name.endsWith('.tmp'));
  if (strange !== undefined && !holdsNight(directory))
    throw new InputError(
      `${directory} contains files that are not nightly output (${strange}): give --out an empty or a new directory`,
    );
}

function holdsNight(directory: string): boolean {
  if (existsSync(join(directory, RESULT_FILE))) return true;
  const summary = join(directory, 'summary.md');
  return existsSync(summary) && readFileSync(summary, 'utf8').startsWith(SUMMARY_HEAD);
}

/** For a night that could not end. Unless it `hasResults`, those in the directory are an earlier night's. */
export function writeOnlySummary(directory: string, summary: string, hasResults: boolean): void {
  claim(directory);
  if (!hasResults && existsSync(join(directory, RESULT_FILE))) {
    makeDirectory(join(directory, PREVIOUS));
    for (const name of WRITTEN.filter((one) => existsSync(join(directory, one))))
      renameSync(join(directory, name), join(directory, PREVIOUS, name));
  }
  writeFileSync(join(directory, 'summary.md'), summary);
}

/** `out`: where the reader has the night's results. */
export function failureJson(night: NightlyRun, failure: NightlyFailure, out?: string) {
  const { fingerprint, memory, items, expected, range } = failure;
  const bisect = buildBisectCommand(night, failure, out);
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
export function writeNight(directory: string, page: NightlyPage): void {
  const { night, failures, gone, untested, gaps } = page;
  const result = {
    outcome: nightlyOutcomeOf(night),
    exitCode: nightlyExitCodeOf(night),
    sentence: describeNightlyRun(night),
    failures: failures.map((failure) => failureJson(night, failure)),
    gaps,
    gone,
    untested,
    night,
  };
  const files: readonly (readonly [name: string, text: string])[] = [
    ['junit.xml', renderJUnit(night)],
    ['summary.md', renderSummary(page)],
    ['index.html', renderIndex(page)],
    [RESULT_FILE, `${JSON.stringify(result, null, 1)}\n`],
  ];
  for (const [name, text] of files) {
    writeFileSync(join(directory, `${name}.tmp`), text);
    renameSync(join(directory, `${name}.tmp`), join(directory, name));
  }
}

/** Reads a directory's result file. Returns null if the night never wrote one. */
export function readResult(directory: string): string | null {
  try {
    return readFileSync(join(directory, RESULT_FILE), 'utf8');
  } catch {
    return null;
  }
}
