/**
 * Judges history files that were recorded elsewhere, for `ordeal check` and the library. Each file gets an independent
 * result. With `join`, the files are instead parts of one run, such as one file per client, and are judged together.
 */

import { createReadStream } from 'node:fs';
import {
  distinctFiles,
  type HistoryFile,
  listHistoryFiles,
  mustBeHistory,
  NEVER_A_HISTORY,
  STANDARD_INPUT,
  seemsPartOfRun,
} from '../../history/files/history-files.ts';
import { joinHistories, type NamedHistory } from '../../history/files/join-histories.ts';
import { PARSE_SUMMARY_BY_ERROR, type ReadHistoryOptions, readRawHistory } from '../../history/files/read-history.ts';
import { UnrecognisedError } from '../../history/files/unrecognised.ts';
import { parseColumns, requireColumnsPresent } from '../../history/formats/dialect/columns.ts';
import type { RawHistory } from '../../history/formats/file-history.ts';
import { HistoryError, type ParserOptions } from '../../history/formats/format.ts';
import { buildStarterMap } from '../../history/formats/map/starter.ts';
import { checkRun } from './check-run.ts';
import { buildBrokenResult, type CheckedFile, type FileCheckOptions } from './checked-file.ts';

/** Throws HistoryError for a missing path. An unreadable file yields an ordinary result, with outcome `broken`. */
export async function* checkFiles(
  paths: readonly string[],
  options: FileCheckOptions = {},
): AsyncGenerator<CheckedFile> {
  const startedMs = performance.now();
  const toJoin: (NamedHistory & HistoryFile)[] = [];
  let isComplete = true;
  const unrecognised = new Map<string, string>();
  const files = options.join === true ? distinctFiles(listHistoryFiles(paths)) : listHistoryFiles(paths);
  for (const file of files) {
    const { path, named: isNamedByUser } = file;
    const fileStartedMs = performance.now();
    // Only files that were found in a folder may be skipped, never those that the user named.
    if (!isNamedByUser && NEVER_A_HISTORY.test(path)) {
      options.onSkipped?.(path, `${path}: this type of file is not a history`);
      continue;
    }
    const read = (flags: ReadHistoryOptions) => readFile(file, flags);
    try {
      if (options.join === true) toJoin.push({ ...(await read(options)), ...file });
      else yield await addStarterMap(await checkRun(path, read, options), file, options);
    } catch (error) {
      if (!isNamedByUser && error instanceof UnrecognisedError && !mustBeHistory(path, error.holds)) {
        if (options.join === true) unrecognised.set(path, error.message);
        else options.onSkipped?.(path, error.message);
      } else {
        // An error in one file must not stop the others from being read.
        isComplete = false;
        // What the parser had recognised before the error, such as the file's fields.
        const parseSummary = PARSE_SUMMARY_BY_ERROR.get(error as object);
        const broken = {
          ...buildBrokenResult(path, describeFailure(error, path), performance.now() - fileStartedMs),
          ...(parseSummary && { reading: parseSummary }),
        };
        const isBinary = error instanceof UnrecognisedError && error.holds === 'no text';
        yield error instanceof HistoryError && !isBinary ? await addStarterMap(broken, file, options) : broken;
      }
    }
  }
  for (const [path, reason] of unrecognised) {
    if (seemsPartOfRun(path, toJoin)) {
      isComplete = false;
      yield buildBrokenResult(path, `${reason}; if it is not part of the run, name the files to join`, 0);
    } else options.onSkipped?.(path, reason);
  }
  const [first, ...others] = toJoin;
  // A run that lacks one of its files would show false violations.
  if (first === undefined || !isComplete) return;
  const name =
    paths.length === 1 ? paths.join() : `${first.path}${others.length === 0 ? '' : ` and ${others.length} more`}`;
  const checked = await checkRun(first.path, async () => joinParts(toJoin, options), options, name, startedMs).catch(
    (error: unknown) => {
      if (!(error instanceof HistoryError)) throw error;
      return buildBrokenResult(name, error.message, performance.now() - startedMs);
    },
  );
  yield await addStarterMap(checked, first, options);
}

function readFile({ path, bytes }: HistoryFile, options: ReadHistoryOptions): Promise<RawHistory> {
  if (path === STANDARD_INPUT) return readRawHistory(process.stdin, options, 'standard input');
  return readRawHistory(bytes === undefined ? path : createReadStream(bytes), options, path);
}

function describeFailure(error: unknown, path: string): string {
  if (error instanceof HistoryError) return error.message;
  return `${path}: ${error instanceof Error && error.name === 'FullHeapError' ? error.message : `the check failed: ${error}`}`;
}

/**
 * Offers a map for a refused file, unless the user has one, or the refusal came from the user's own model. That takes
 * the file's first records, which standard input no longer has.
 */
async function addStarterMap(checked: CheckedFile, file: HistoryFile, options: FileCheckOptions): Promise<CheckedFile> {
  const isFromUserModel = typeof options.model === 'object' && checked.ops > 0;
  if (checked.error === null || options.map !== undefined || isFromUserModel || file.path === STANDARD_INPUT)
    return checked;
  const starterMap = await buildStarterMap(
    (flags) => readFile(file, flags),
    options,
    typeof options.model === 'object',
  );
  return starterMap === null ? checked : { ...checked, starterMap };
}

function joinParts(parts: readonly NamedHistory[], { columns }: ParserOptions): RawHistory {
  requireColumnsPresent(parseColumns(columns).columns, (field) =>
    parts.every((part) => part.missingColumns?.includes(field)),
  );
  const [first, ...others] = parts as [NamedHistory, ...NamedHistory[]];
  return others.length === 0 ? first : joinHistories([first, ...others]);
}
