/** Judges histories that were recorded elsewhere: one result per file, each independent of the others. */

import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import {
  distinctFiles,
  type HistoryFile,
  historyFiles,
  mustBeHistory,
  NO_HISTORY,
  STANDARD_INPUT,
  seemsPartOfRun,
} from '../../history/files/history-files.ts';
import { joinHistories, type NamedHistory } from '../../history/files/join-histories.ts';
import { READ_BEFORE, readRecorded } from '../../history/files/read-history.ts';
import { readStandardInput } from '../../history/files/standard-input.ts';
import { UnrecognisedError } from '../../history/files/unrecognised.ts';
import { parseColumns, refuseMissing } from '../../history/formats/dialect/columns.ts';
import type { Recorded } from '../../history/formats/file-history.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { checkRun } from './check-run.ts';
import { type CheckedFile, type CheckFilesOptions, unreadable } from './checked-file.ts';

/** Throws HistoryError for a missing path. An unreadable file yields an ordinary result, with outcome `broken`. */
export async function* checkFiles(
  paths: readonly string[],
  options: CheckFilesOptions = {},
): AsyncGenerator<CheckedFile> {
  const began = performance.now();
  const toJoin: NamedHistory[] = [];
  let isComplete = true;
  const unrecognised = new Map<string, string>();
  const files = options.join === true ? distinctFiles(historyFiles(paths)) : historyFiles(paths);
  for (const file of files) {
    const { path, named } = file;
    const started = performance.now();
    if (!named && NO_HISTORY.test(path)) {
      options.onSkipped?.(path, `${path}: this type of file is not a history`);
      continue;
    }
    let history: Recorded | undefined;
    try {
      history = await read(file, options);
      if (options.join === true) toJoin.push({ ...history, path });
      else yield await checkRun(path, history, options, path, started);
    } catch (error) {
      if (!named && error instanceof UnrecognisedError && !mustBeHistory(path, error.holds)) {
        if (options.join === true) unrecognised.set(path, error.message);
        else options.onSkipped?.(path, error.message);
      } else {
        // An error in one file must not stop the others from being read.
        isComplete = false;
        const message = error instanceof HistoryError ? error.message : `${path}: the check failed: ${error}`;
        const reading = history?.reading ?? READ_BEFORE.get(error as object);
        yield { ...unreadable(path, message, performance.now() - started), ...(reading && { reading }) };
      }
    }
  }
  for (const [path, why] of unrecognised) {
    if (seemsPartOfRun(path, toJoin)) {
      isComplete = false;
      yield unreadable(path, `${why}; if it is not part of the run, name the files to join`, 0);
    } else options.onSkipped?.(path, why);
  }
  const [first, ...others] = toJoin;
  // A run that lacks one of its files would show false violations.
  if (first === undefined || !isComplete) return;
  const name =
    paths.length === 1 ? paths.join() : `${first.path}${others.length === 0 ? '' : ` and ${others.length} more`}`;
  try {
    if (options.columns !== undefined)
      refuseMissing(parseColumns(options.columns), (field) =>
        toJoin.every(({ missingColumns }) => missingColumns?.includes(field)),
      );
    const run = others.length === 0 ? first : joinHistories([first, ...others]);
    yield await checkRun(first.path, run, options, name, began);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    yield unreadable(name, error.message, performance.now() - began);
  }
}

/** "-" is standard input. */
async function read({ path, bytes }: HistoryFile, options: CheckFilesOptions) {
  if (path !== STANDARD_INPUT && bytes === undefined) return readRecorded(path, options);
  const [stream, name] =
    bytes === undefined
      ? [Readable.from(await readStandardInput()), 'standard input']
      : [createReadStream(bytes), path];
  return readRecorded(stream, options).catch((error: unknown) => {
    throw error instanceof HistoryError ? error.in(name) : error;
  });
}
