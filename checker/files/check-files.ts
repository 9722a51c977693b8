/** Judges histories that were recorded elsewhere: one result per file, each independent of the others. */

import {
  distinctFiles,
  historyFiles,
  mustBeHistory,
  NO_HISTORY,
  seemsPartOfRun,
} from '../../history/files/history-files.ts';
import { joinHistories, type NamedHistory } from '../../history/files/join-histories.ts';
import { READ_BEFORE } from '../../history/files/read-history.ts';
import { UnrecognisedError } from '../../history/files/unrecognised.ts';
import { parseColumns, refuseMissing } from '../../history/formats/dialect/columns.ts';
import type { Recorded } from '../../history/formats/file-history.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { checkRun } from './check-run.ts';
import { type CheckedFile, type CheckFilesOptions, unreadable } from './checked-file.ts';
import { rereading } from './rereading.ts';
import { type Source, sourceOf } from './sources.ts';
import { tryAdvice } from './tried-advice.ts';

/** A file of a run, as it was read with the user's flags. */
type Part = NamedHistory & { readonly read: Source };

/** Throws HistoryError for a missing path. An unreadable file yields an ordinary result, with outcome `broken`. */
export async function* checkFiles(
  paths: readonly string[],
  options: CheckFilesOptions = {},
): AsyncGenerator<CheckedFile> {
  const began = performance.now();
  const toJoin: Part[] = [];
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
    const read = sourceOf(file);
    try {
      if (options.join === true) toJoin.push({ ...(await readPart(read, options)), path, read });
      else yield await checkRun(path, read, options);
    } catch (error) {
      if (!named && error instanceof UnrecognisedError && !mustBeHistory(path, error.holds)) {
        if (options.join === true) unrecognised.set(path, error.message);
        else options.onSkipped?.(path, error.message);
      } else {
        // An error in one file must not stop the others from being read.
        isComplete = false;
        const message = error instanceof HistoryError ? error.message : `${path}: the check failed: ${error}`;
        const reading = READ_BEFORE.get(error as object);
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
    const read: Source = async (flags) => {
      if (flags === options) return joined(toJoin, flags);
      const parts: NamedHistory[] = [];
      for (const { path, read } of toJoin) parts.push({ ...(await read(flags)), path });
      return joined(parts, flags);
    };
    yield await checkRun(first.path, read, options, name, began);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    yield unreadable(name, error.message, performance.now() - began);
  }
}

/** A part can't be judged alone, so advice is good if the part can be read with it. */
async function readPart(read: Source, options: CheckFilesOptions): Promise<Recorded> {
  const reread = rereading(read, options, performance.now());
  return read(options).catch(async (error: unknown) => {
    if (error instanceof HistoryError) await tryAdvice(error, reread);
    throw error;
  });
}

function joined(parts: readonly NamedHistory[], { columns }: CheckFilesOptions): Recorded {
  refuseMissing(parseColumns(columns).columns, (field) => parts.every((part) => part.missingColumns?.includes(field)));
  const [first, ...others] = parts as [NamedHistory, ...NamedHistory[]];
  return others.length === 0 ? first : joinHistories([first, ...others]);
}
