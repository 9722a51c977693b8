/** Folds storage calls into a few rows: first the neighbouring calls on one file, and then the rows that are alike. */

import { isFileCall, type StorageEvent } from '../../../history/io-events.ts';

export interface CallRow {
  /** Calls on one file, in order. */
  readonly calls: readonly StorageEvent[];
  /** The one whose number and stack are shown. */
  readonly main: StorageEvent;
  /** The like calls that it also stands for, on this file or others. */
  readonly repetitions: readonly StorageEvent[];
}

/** Whether the call changes a name or a size, or was about to. */
export function changesFile(call: StorageEvent): boolean {
  if (!isFileCall(call) || call.end?.error !== undefined) return false;
  return call.kind === 'truncate' ? call.size !== call.newSize : call.kind !== 'open' && call.kind !== 'stat';
}

/** Without the numbers that tell the files of a series apart. */
export const toFilePattern = (file: string): string => file.replace(/[\da-f]*\d[\da-f]*/gi, '#');

const outcomeOf = ({ end }: StorageEvent): string => (end === null ? 'unfinished' : (end.error ?? 'ok'));

/** Equal for rows that do the same to files of one series. */
export const shapeOf = ({ calls, main }: CallRow): string =>
  [toFilePattern(main.file), outcomeOf(main), ...new Set(calls.map(({ kind }) => kind))].join(' ');

/** `calls` must not be empty. */
export function toRow(calls: readonly StorageEvent[]): CallRow {
  const main = calls.findLast(changesFile) ?? calls.findLast(({ kind }) => kind === 'write') ?? calls[0]!;
  return { calls, main, repetitions: [] };
}

export function foldByFile(calls: readonly StorageEvent[]): CallRow[] {
  const rows: StorageEvent[][] = [];
  for (const call of calls) {
    const row = rows.at(-1) ?? [];
    if (continuesRow(row, call)) row.push(call);
    else rows.push([call]);
  }
  return rows.map(toRow);
}

/** A call that discards data shares its row with no write, and one that failed or never ended has a row to itself. */
function continuesRow(row: readonly StorageEvent[], call: StorageEvent): boolean {
  const previous = row.at(-1);
  if (previous?.file !== call.file || outcomeOf(previous) !== 'ok' || outcomeOf(call) !== 'ok') return false;
  if (call.kind === 'write' && row.findLast(({ kind }) => kind !== 'sync')?.kind === 'truncate') return false;
  return previous.kind === 'open' || !('to' in previous || ['create', 'truncate', 'remove'].includes(call.kind));
}

/** Lets the first of the rows with one key stand for the others. */
export function foldAlike<Row extends CallRow>(rows: readonly Row[], keyOf: (row: Row) => unknown): Row[] {
  return [...Map.groupBy(rows, keyOf).values()].map(([first, ...others]) => ({
    ...first!,
    repetitions: others.flatMap(({ calls }) => calls),
  }));
}

/** Also counts writes and syncs, unlike `changesFile`. */
export const isChange = (call: StorageEvent): boolean => !isFileCall(call) || changesFile(call);
