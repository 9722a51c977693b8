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
import { placeOf, type ReadHistory, readHistory, UnrecognisedError } from '../../history/files/read-history.ts';
import { readStandardInput } from '../../history/files/standard-input.ts';
import { parseColumns } from '../../history/formats/fields.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { refuseMissing } from '../../history/formats/missing-columns.ts';
import { timeInFile } from '../../history/notation.ts';
import { reasoned, reasonsOf } from '../../history/reasons/reason.ts';
import { withSentences } from '../explain/isolation-words.ts';
import { verdictOrObjection } from '../judge.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { unlessVacuous } from '../vacuous.ts';
import { checkScanned } from './check-scanned.ts';
import type { CheckedFile, CheckFilesOptions } from './checked-file.ts';
import { judgeExcerpt } from './excerpts.ts';
import { withExportedJudging } from './exported-judging.ts';
import { limitsOfPass } from './limits-of-pass.ts';
import { withOtherReadings } from './other-readings.ts';

/**
 * Judges each file, and each history in each folder. Throws HistoryError for a missing path or an unknown format. An unreadable file yields
 * an ordinary result, with outcome `broken` and the error.
 */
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
    try {
      if (options.join === true) {
        toJoin.push({ ...(await read(file, options)), path });
        continue;
      }
      const scanned =
        options.onlyVerdict === true && path !== STANDARD_INPUT && file.bytes === undefined
          ? await checkScanned(path, options)
          : null;
      if (scanned !== null) yield scanned;
      else yield await checkHistory(path, await read(file, options), options, started);
    } catch (error) {
      if (!named && error instanceof UnrecognisedError && !mustBeHistory(path, error.holds)) {
        if (options.join === true) unrecognised.set(path, error.message);
        else options.onSkipped?.(path, error.message);
      } else {
        // An error in one file must not stop the others from being read.
        isComplete = false;
        yield unreadable(
          path,
          error instanceof HistoryError ? error.message : `${path}: the check failed: ${error}`,
          performance.now() - started,
        );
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
    yield await checkHistory(name, others.length === 0 ? first : joinHistories([first, ...others]), options, began);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    yield unreadable(name, error.message, performance.now() - began);
  }
}

/** "-" is standard input. */
async function read({ path, bytes }: HistoryFile, options: CheckFilesOptions): Promise<ReadHistory> {
  if (path !== STANDARD_INPUT && bytes === undefined) return readHistory(path, options);
  const [stream, name] =
    bytes === undefined
      ? [Readable.from(await readStandardInput()), 'standard input']
      : [createReadStream(bytes), path];
  return readHistory(stream, options).catch((error: unknown) => {
    if (error instanceof UnrecognisedError) throw new UnrecognisedError(`${name}: ${error.message}`, error.holds);
    throw error instanceof HistoryError ? new HistoryError(`${name}: ${error.message}`) : error;
  });
}

/** Judges a parsed history. `file` is the name to use in the result. */
export async function checkHistory(
  file: string,
  history: ReadHistory,
  asked: CheckFilesOptions,
  started: number = performance.now(),
): Promise<CheckedFile> {
  const options = await withExportedJudging(asked, history.judging ?? null);
  if (options instanceof Error) return unreadable(file, `${file}: ${options.message}`, performance.now() - started);
  const { operations, format, notes } = history;
  const judging = { ...options, ...conventions(history, options), drained: history.notation?.traits?.drained === true };
  const whole = verdictOrObjection(operations, judging);
  // Report an invalid history as an error in the file, not as a checker failure.
  if (whole instanceof Error) {
    const place = whole.operation === null ? null : placeOf(whole.operation, history);
    const error = [file, place ?? [], whole.message].flat().join(': ');
    return { ...unreadable(file, error, performance.now() - started), ops: operations.length, format };
  }
  const isExcerpt = history.notation?.traits?.excerpt && options.initial === undefined;
  const first = isExcerpt && whole.outcome === 'violation' ? await judgeExcerpt(operations, whole, judging) : whole;
  const verdict =
    first.outcome === 'violation'
      ? await withOtherReadings(operations, first, judging, isExcerpt || options.initial !== undefined)
      : first;
  const doubts = verdict.outcome === 'pass' ? await limitsOfPass(history, verdict, judging) : [];
  // Guessed initial values are not stored, because judging it again guesses them again.
  const doubted = { ...verdict, judging: whole.judging, ...reasoned([...doubts, ...reasonsOf(verdict)]) };
  const final = unlessVacuous(doubted, operations, options.model);
  return {
    file,
    valid: verdict.valid,
    outcome: final.outcome,
    ops: operations.length,
    ms: Math.round(performance.now() - started),
    model: verdict.model,
    format,
    notes,
    error: null,
    verdict: final,
    operations,
    ...(history.notation && { notation: history.notation }),
    placeOf: (index) => placeOf(index, history),
  };
}

/** One JSON object for a file, as `--json` prints it. */
export function checkedFileJson(checked: CheckedFile): object {
  const { file, valid, outcome, ops, ms, model, format, notes, error, verdict } = checked;
  const head = { file, valid, outcome, ops, ms, model, format, notes };
  if (verdict === null) return { ...head, error };
  const { reasons, anomalies, keys, promises, isolation } = verdict;
  const found =
    isolation === undefined
      ? { anomalies, keys, promises }
      : {
          ...isolation,
          anomalies: isolation.anomalies.map(({ name }) => name),
          examples: withSentences(isolation.anomalies, checked.operations, checked.notation),
        };
  return { ...head, reasons, ...found, culprits: culpritsOf(checked) };
}

/** The operation that each anomaly blames, in the file's own words. */
function culpritsOf({ verdict, operations, notation, placeOf }: CheckedFile): object[] {
  const timeOf = (time: number | null): string | null =>
    time === null ? null : notation?.clock === undefined ? String(time) : timeInFile(time, notation.clock);
  return (verdict?.anomalies ?? [])
    .flatMap(({ culprit }) => operations.find(({ index }) => index === culprit) ?? [])
    .map(({ index, process, invokedAt, completedAt }) => ({
      operation: index,
      place: placeOf?.(index) ?? null,
      client: notation?.clients?.[process] ?? String(process),
      start: timeOf(invokedAt),
      end: timeOf(completedAt),
    }));
}

/** The format's defaults for initial values and nil reads. The caller's options override them. */
function conventions(
  history: Pick<ReadHistory, 'format' | 'initialUnknown'>,
  options: Pick<JudgeOptions, 'initial' | 'nilReads'>,
): Pick<JudgeOptions, 'initialOfFormat' | 'nilReads'> {
  const nilReads = options.nilReads === undefined ? {} : { nilReads: options.nilReads };
  if (options.initial !== undefined) return nilReads;
  // Porcupine's files come from MIT 6.824 servers, which return "" for a key that was never written.
  if (history.format === 'porcupine-kv') return { ...nilReads, initialOfFormat: '' };
  return history.initialUnknown && options.nilReads === undefined ? { nilReads: 'any if 0 at first' } : nilReads;
}

export function unreadable(file: string, error: string, ms: number): CheckedFile {
  return {
    file,
    valid: 'unknown',
    outcome: 'broken',
    ops: 0,
    ms: Math.round(ms),
    model: null,
    format: null,
    notes: [],
    error,
    verdict: null,
    operations: [],
  };
}
