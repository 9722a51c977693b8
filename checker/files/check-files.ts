/**
 * Judges history files that were recorded elsewhere, for `ordeal check` and the library. Each file gets an independent
 * result. With `join`, the files are instead parts of one run, such as one file per client, and are judged together.
 */

import {
  distinctFiles,
  listHistoryFiles,
  mustBeHistory,
  NEVER_A_HISTORY,
  seemsPartOfRun,
} from '../../history/files/history-files.ts';
import { joinHistories, type NamedHistory } from '../../history/files/join-histories.ts';
import { PARSE_SUMMARY_BY_ERROR } from '../../history/files/read-history.ts';
import { UnrecognisedError } from '../../history/files/unrecognised.ts';
import { parseColumns, requireColumnsPresent } from '../../history/formats/dialect/columns.ts';
import type { RawHistory } from '../../history/formats/file-history.ts';
import { HistoryError, type ParserOptions } from '../../history/formats/format.ts';
import { buildStarterMap } from '../../history/formats/map/starter.ts';
import { checkRun } from './check-run.ts';
import { buildBrokenResult, type CheckedFile, type FileCheckOptions } from './checked-file.ts';
import { createReread } from './rereading.ts';
import { createRereadableHistory, type RereadableHistory } from './sources.ts';
import { verifyAdvice } from './verify-advice.ts';

/** A file of a run, as it was read with the user's flags. */
type RunPart = NamedHistory & { readonly read: RereadableHistory };

/** Throws HistoryError for a missing path. An unreadable file yields an ordinary result, with outcome `broken`. */
export async function* checkFiles(
  paths: readonly string[],
  options: FileCheckOptions = {},
): AsyncGenerator<CheckedFile> {
  const startedMs = performance.now();
  const toJoin: RunPart[] = [];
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
    const read = createRereadableHistory(file);
    try {
      if (options.join === true) toJoin.push({ ...(await readPart(read, options)), path, read });
      else yield await addStarterMap(await checkRun(path, read, options), read, options);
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
        yield error instanceof HistoryError && !isBinary ? await addStarterMap(broken, read, options) : broken;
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
  try {
    const read: RereadableHistory = async (flags) => {
      // The parts were already parsed with the user's own flags.
      if (flags === options) return joinParts(toJoin, flags);
      const parts: NamedHistory[] = [];
      for (const { path, read } of toJoin) parts.push({ ...(await read(flags)), path });
      return joinParts(parts, flags);
    };
    yield await addStarterMap(await checkRun(first.path, read, options, name, startedMs), first.read, options);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    yield await addStarterMap(
      buildBrokenResult(name, error.message, performance.now() - startedMs),
      first.read,
      options,
    );
  }
}

function describeFailure(error: unknown, path: string): string {
  if (error instanceof HistoryError) return error.message;
  return `${path}: ${error instanceof Error && error.name === 'FullHeapError' ? error.message : `the check failed: ${error}`}`;
}

/** Offers a map for a refused file, unless the user has one, or the refusal came from the user's own model. */
async function addStarterMap(
  checked: CheckedFile,
  read: RereadableHistory,
  options: FileCheckOptions,
): Promise<CheckedFile> {
  const isFromUserModel = typeof options.model === 'object' && checked.ops > 0;
  if (checked.error === null || options.map !== undefined || isFromUserModel) return checked;
  const starterMap = await buildStarterMap(read, options, typeof options.model === 'object');
  return starterMap === null ? checked : { ...checked, starterMap };
}

/**
 * Parses one file of a joined run. If that fails, the flags that the error suggests are tried on parsing only, because
 * a part cannot be judged alone.
 */
async function readPart(read: RereadableHistory, options: FileCheckOptions): Promise<RawHistory> {
  const reread = createReread(read, options, performance.now());
  return read(options).catch(async (error: unknown) => {
    if (error instanceof HistoryError) await verifyAdvice(error, reread);
    throw error;
  });
}

function joinParts(parts: readonly NamedHistory[], { columns }: ParserOptions): RawHistory {
  requireColumnsPresent(parseColumns(columns).columns, (field) =>
    parts.every((part) => part.missingColumns?.includes(field)),
  );
  const [first, ...others] = parts as [NamedHistory, ...NamedHistory[]];
  return others.length === 0 ? first : joinHistories([first, ...others]);
}
