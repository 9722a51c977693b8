/** A nightly run's output directory. Preparing it leaves unrelated files alone, and every write is atomic. */

import { existsSync, readdirSync, realpathSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { textsOf } from '../../history/gaps/gap.ts';
import { makeDirectory } from '../../history/store/directory.ts';
import type { NightlyRun } from '../../history/store/nightly-run.ts';
import { identifyThisProcess, mayBeAlive } from '../../history/store/writer-identity.ts';
import { buildBisectCommand } from '../../reports/nightly/commit-range.ts';
import { renderIndex } from '../../reports/nightly/index-page.ts';
import { renderJUnit } from '../../reports/nightly/junit.ts';
import { nightlyExitCodeOf, nightlyOutcomeOf } from '../../reports/nightly/outcome.ts';
import type { NightlyPage } from '../../reports/nightly/page-data.ts';
import { describeNightlyRun } from '../../reports/nightly/sentence.ts';
import { renderProblem, renderSummary, SUMMARY_HEAD } from '../../reports/nightly/summary.ts';
import { isNew, type NightlyFailure } from '../../reports/nightly/trends.ts';
import { isStaticPage } from '../../reports/static-page.ts';
import { tryReadText } from '../../runtime/optional-files.ts';
import { InputError } from '../../trial/input-error.ts';
import { createWriteError } from '../../trial/write-file.ts';
import { PREVIOUS_RUN_FOLDER, RESULT_FILE } from '../night-result.ts';

export const INDEX_FROM_REPORT = '../index.html';
/** The files at the top of the directory, and how to tell them from other tools' files of the same name. */
const TOP_FILES: { readonly [name: string]: (text: string) => boolean } = {
  'junit.xml': (text) => text.includes('<testsuites name="ordeal nightly '),
  'summary.md': (text) => text.startsWith(SUMMARY_HEAD),
  'index.html': isStaticPage,
  [RESULT_FILE]: (text) => /"format": ?"ordeal-night /.test(text),
};
/** A report or a bundle in the result of any release. The groups are its shard's folder and its trial's name. */
const LISTED_TRIAL = /"(shards\/\d+\/)?(?:reports|bundles)\/(\w[\w+.-]*)\.(?:html|ordeal)"/g;
/** Names the process that uses the directory. Otherwise one run's pass could overwrite another's violation. */
const LOCK_FILE = '.lock.tmp';

/**
 * Creates the directory, or removes what an earlier nightly run wrote there. It stays locked until
 * `unlockOutputDirectory`, or until this process ends. Throws InputError.
 */
export function prepareOutputDirectory(directory: string): void {
  try {
    claimDirectory(directory);
    const lock = JSON.stringify({ ...identifyThisProcess(), lockedAt: Date.now() });
    writeFileSync(join(directory, LOCK_FILE), lock, { flag: 'wx' });
    const previous = listOutput(join(directory, PREVIOUS_RUN_FOLDER)).map((name) => join(PREVIOUS_RUN_FOLDER, name));
    for (const name of [...previous, ...listOutput(directory)]) {
      rmSync(join(directory, name), { recursive: true });
      removeEmptyParents(directory, name);
    }
    // If the run dies before its first result, the next one still recognises the directory by this file.
    writeFileSync(join(directory, 'summary.md'), renderProblem('it ended before its first result'));
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw createWriteError(directory, error, 'give --out another directory');
  }
}

export function unlockOutputDirectory(directory: string): void {
  rmSync(join(directory, LOCK_FILE), { force: true });
}

/** Throws InputError if another process still holds the lock. */
function removeStaleLock(directory: string): void {
  const text = tryReadText(join(directory, LOCK_FILE));
  if (text === null) return;
  // A kill or a full disk may have left the file empty.
  const holder = text.endsWith('}') ? JSON.parse(text) : null;
  if (holder !== null && holder.pid !== process.pid && mayBeAlive(holder, holder.lockedAt, Date.now()))
    throw new InputError(
      `another nightly run (process ${holder.pid}) is writing to ${directory}: give --out another directory`,
    );
  unlockOutputDirectory(directory);
}

/**
 * Creates the directory. Throws InputError if it is in use, or holds only unrelated files, or one that a nightly run
 * would overwrite.
 */
function claimDirectory(directory: string): void {
  makeDirectory(directory);
  removeStaleLock(directory);
  const own = listOutput(directory);
  const others = readdirSync(directory).filter((name) => !own.includes(name) && !name.endsWith('.tmp'));
  const unrelated = others.find((name) => own.length === 0 || Object.hasOwn(TOP_FILES, name));
  if (unrelated !== undefined)
    throw new InputError(
      `${directory} contains files that are not nightly output (${unrelated}): give --out an empty or a new directory`,
    );
}

/** What a nightly run wrote in the directory. The result comes last, so that an interrupted removal can be resumed. */
function listOutput(directory: string): string[] {
  const topFiles = Object.entries(TOP_FILES)
    .filter(([name, isOwn]) => isOwn(tryReadText(join(directory, name)) ?? ''))
    .map(([name]) => name);
  const result = topFiles.includes(RESULT_FILE) ? (tryReadText(join(directory, RESULT_FILE)) ?? '') : '';
  const listed = [...result.matchAll(LISTED_TRIAL)].flatMap(([, shard = '', trial]) => [
    `${shard}bundles/${trial}.ordeal`,
    `${shard}reports/${trial}.html`,
    `${shard}reports/${trial}/log.txt`,
    `${shard}reports/${trial}/nodes`,
  ]);
  // A link may lead out of the directory.
  const isPresent = (name: string): boolean =>
    existsSync(join(directory, name)) && realpathSync(join(directory, name)) === join(realpathSync(directory), name);
  return [...new Set(listed.filter(isPresent)), ...topFiles];
}

function removeEmptyParents(directory: string, name: string): void {
  const parent = dirname(name);
  if (parent === '.' || readdirSync(join(directory, parent)).length > 0) return;
  rmdirSync(join(directory, parent));
  removeEmptyParents(directory, parent);
}

/**
 * Writes the summary of a run that could not finish. Unless it `hasResults`, those in the directory are an earlier
 * run's, and are moved aside.
 */
export function writeOnlySummary(directory: string, summary: string, hasResults: boolean): void {
  claimDirectory(directory);
  if (!hasResults && existsSync(join(directory, RESULT_FILE))) {
    for (const name of listOutput(directory)) {
      const target = join(directory, PREVIOUS_RUN_FOLDER, name);
      makeDirectory(dirname(target));
      renameSync(join(directory, name), target);
      removeEmptyParents(directory, name);
    }
  }
  writeFileSync(join(directory, 'summary.md'), summary);
}

/** A failure as it appears in JSON output. `out` is the path of the output directory, for the bisect command. */
export function buildFailureJson(run: NightlyRun, failure: NightlyFailure, out?: string) {
  const { fingerprint, recurrence, items, expected, range } = failure;
  const bisect = buildBisectCommand(run, failure, out);
  return {
    ...fingerprint,
    new: isNew(failure),
    memory: recurrence,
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
  const { run, failures, gone, open, gaps } = page;
  const result = {
    outcome: nightlyOutcomeOf(run),
    exitCode: nightlyExitCodeOf(run),
    sentence: describeNightlyRun(run),
    failures: failures.map((failure) => buildFailureJson(run, failure)),
    gaps: textsOf(gaps),
    gone,
    untested: open,
    night: run,
  };
  const files: readonly (readonly [name: string, text: string])[] = [
    ['junit.xml', renderJUnit(run, directory)],
    ['summary.md', renderSummary(page, directory)],
    ['index.html', renderIndex(page)],
    [RESULT_FILE, `${JSON.stringify(result, null, 1)}\n`],
  ];
  for (const [name, text] of files) {
    writeFileSync(join(directory, `${name}.tmp`), text);
    renameSync(join(directory, `${name}.tmp`), join(directory, name));
  }
}
