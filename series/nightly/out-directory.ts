/** A nightly run's output directory. Claiming it leaves unrelated files alone, and every write is atomic. */

import { existsSync, readdirSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { textsOf } from '../../history/gaps/gap.ts';
import { makeDirectory } from '../../history/store/directory.ts';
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
/** A report, a bundle or a spec in the result of any release. The groups are its shard's folder and its name. */
const LISTED_TRIAL = /"(shards\/\d+\/)?(?:reports|bundles)\/(\w[\w+.-]*)\.(?:html|ordeal|json)"/g;
/** Names the process that uses the directory. Otherwise one run's pass could overwrite another's violation. */
const LOCK_FILE = '.lock.tmp';

/**
 * Creates and locks the directory, and moves an earlier run's results aside, so that nobody takes them for this run's,
 * however it ends. Disposing of the result unlocks the directory. Throws InputError.
 */
export function claimOutputDirectory(directory: string): Disposable {
  const lockFile = join(directory, LOCK_FILE);
  try {
    makeDirectory(directory);
    removeStaleLock(directory);
    requireNoUnrelatedFiles(directory);
    writeFileSync(lockFile, JSON.stringify({ ...identifyThisProcess(), lockedAt: Date.now() }), { flag: 'wx' });
    const hasResults = existsSync(join(directory, RESULT_FILE));
    if (hasResults) removePreviousResults(directory);
    for (const name of listOutput(directory)) {
      if (hasResults) {
        const target = join(directory, PREVIOUS_RUN_FOLDER, name);
        makeDirectory(dirname(target));
        renameSync(join(directory, name), target);
      }
      removeOutput(directory, name);
    }
    // If the run dies before its first result, the next one still recognises the directory by this file.
    writeFileSync(join(directory, 'summary.md'), renderProblem('it ended before its first result'));
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw createWriteError(directory, error, 'give --out another directory');
  }
  return { [Symbol.dispose]: () => rmSync(lockFile, { force: true }) };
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
  rmSync(join(directory, LOCK_FILE), { force: true });
}

/** Throws InputError if the directory holds only unrelated files, or one that a nightly run would overwrite. */
function requireNoUnrelatedFiles(directory: string): void {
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
    `${shard}bundles/${trial}.json`,
    `${shard}reports/${trial}.html`,
    `${shard}reports/${trial}/log.txt`,
    `${shard}reports/${trial}/nodes`,
  ]);
  // A link may lead out of the directory.
  const isPresent = (name: string): boolean =>
    existsSync(join(directory, name)) && realpathSync(join(directory, name)) === join(realpathSync(directory), name);
  return [...new Set(listed.filter(isPresent)), ...topFiles];
}

/** Also removes the folders that this leaves empty. */
function removeOutput(directory: string, name: string): void {
  rmSync(join(directory, name), { recursive: true, force: true });
  const parent = dirname(name);
  if (parent !== '.' && readdirSync(join(directory, parent)).length === 0) removeOutput(directory, parent);
}

function removePreviousResults(directory: string): void {
  for (const name of listOutput(join(directory, PREVIOUS_RUN_FOLDER)))
    removeOutput(directory, join(PREVIOUS_RUN_FOLDER, name));
}

/** A failure as it appears in JSON output. `out` is the path of the output directory, for the bisect command. */
export function buildFailureJson(failure: NightlyFailure, out?: string) {
  const { fingerprint, recurrence, items, expected, range } = failure;
  const bisect = buildBisectCommand(failure, out);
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
 * others exist. They replace the results that were moved aside.
 */
export function writeNightlyOutput(directory: string, page: NightlyPage): void {
  const { run, failures, gone, open, gaps } = page;
  const result = {
    outcome: nightlyOutcomeOf(run),
    exitCode: nightlyExitCodeOf(run),
    sentence: describeNightlyRun(run),
    failures: failures.map((failure) => buildFailureJson(failure)),
    gaps: textsOf(gaps),
    gone,
    untested: open,
    night: run,
  };
  const files: readonly (readonly [name: string, text: string])[] = [
    ['junit.xml', renderJUnit(run, directory)],
    ['summary.md', renderSummary(page, directory)],
    ['index.html', renderIndex(page)],
    // Schema: result-file
    [RESULT_FILE, `${JSON.stringify(result, null, 1)}\n`],
  ];
  // A build that cleans the project may have removed it.
  makeDirectory(directory);
  for (const [name, text] of files) {
    writeFileSync(join(directory, `${name}.tmp`), text);
    renameSync(join(directory, `${name}.tmp`), join(directory, name));
  }
  removePreviousResults(directory);
}
