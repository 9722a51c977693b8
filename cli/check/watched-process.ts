/**
 * Runs `ordeal check` in a child process if it may run out of memory, so that the parent can print a refusal in place
 * of V8's crash. A second process costs more than most checks, so small files are checked without one.
 */

import { statSync } from 'node:fs';
import { constants } from 'node:os';
import { buildBrokenResult } from '../../checker/files/checked-file.ts';
import { type HistoryFile, listHistoryFiles, STANDARD_INPUT } from '../../history/files/history-files.ts';
import { exitCodeOf, worstOf } from '../../history/outcome.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { describeFullHeap, readHeapLimitBytes } from '../../runtime/heap.ts';
import { mayRerunInChild, notifyParent, rerunInChild } from '../../runtime/process/watch-child.ts';
import { isFileName } from '../../trial/spec/file-name.ts';
import { type JudgeFlags, needsProject } from '../flags/checker.ts';
import { print, printJson, printProblem } from '../output/print.ts';
import { buildCheckedFileJson } from './json.ts';

interface WatchFlags extends JudgeFlags {
  readonly memory: number;
  readonly json?: boolean;
  readonly join?: true;
}

/** What the child has finished: printing a verdict, or all work on a file. */
type Progress = TrialOutcome | 'file';

/** Generous bounds on the heap that a byte of input needs, and on how far gzip packs a history. */
const HEAP_PER_BYTE = 100;
const GZIP_RATIO = 50;
const SHORT_HISTORY_BYTES = 50_000;
const FORWARDED_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const CRASH_DUMP = /\n?<--- Last few GCs|FATAL ERROR: |\n*#\n# Fatal /;
const OUT_OF_MEMORY = /out of memory|\bOOM\b|invalid (?:table )?size/i;
const KILLED = 'the check was killed, probably for too little memory; lower --memory, or use a larger machine';

export const reportProgress = notifyParent<Progress>;

export function needsWatching(paths: readonly string[], flags: WatchFlags): boolean {
  // A child repeats this process's command line, which is another one if a program has called `main`.
  if (process.argv[2] !== 'check' || !mayRerunInChild()) return false;
  // A child would not inherit the descriptor that a shell opens for `<(command)`.
  if (paths.some((path) => /^\/(?:dev|proc\/self)\/fd\//.test(path))) return false;
  // A project may name a user's model, and beside loading the project a child costs little.
  if (needsProject({ ...flags, model: undefined })) return true;
  const inputBytes = listInputSizes(paths).reduce(
    (total, size) => (flags.join ? total + size : Math.max(total, size)),
    0,
  );
  const limitBytes = Math.min(readHeapLimitBytes(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  // The states of a user's model may have any size. In a short history, the heap is only checked between steps, so a
  // single step that fills it still ends in V8's crash. Catching that would cost every such check a second process.
  if (isFileName(flags.model ?? '') && inputBytes > SHORT_HISTORY_BYTES) return true;
  return inputBytes > 0 && HEAP_PER_BYTE * inputBytes + flags.memory * 1e6 > limitBytes;
}

/** An estimate for each file, unpacked. Empty for a wrong path, which the check itself reports. */
function listInputSizes(paths: readonly string[]): number[] {
  try {
    return listHistoryFiles(paths).map(estimateBytes);
  } catch {
    return [];
  }
}

const estimateBytes = ({ path, bytes }: HistoryFile): number =>
  path === STANDARD_INPUT
    ? Number.POSITIVE_INFINITY
    : statSync(bytes ?? path).size * (path.endsWith('.gz') ? GZIP_RATIO : 1);

/** Runs this process's command line again. Returns the exit code. */
export async function runWatchedCheck(paths: readonly string[], flags: WatchFlags): Promise<number> {
  const { child, ended, listNotes } = rerunInChild<Progress>('pipe');
  for (const signal of FORWARDED_SIGNALS) process.on(signal, () => child.kill(signal));
  let dump = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    const dumpStart = dump === '' ? (CRASH_DUMP.exec(text)?.index ?? text.length) : 0;
    process.stderr.write(text.slice(0, dumpStart));
    dump += text.slice(dumpStart);
  });
  const { code, signal } = await ended;
  const hasCrashed = code === null || code > 128;
  const why = hasCrashed && OUT_OF_MEMORY.test(dump) ? describeFullHeap() : signal === 'SIGKILL' ? KILLED : null;
  if (why !== null) return printRefusal(why, listNotes(), paths, flags);
  process.stderr.write(dump);
  return code ?? 128 + constants.signals[signal as NodeJS.Signals];
}

/** Returns the exit code, in which the verdicts that were already printed still count. */
function printRefusal(why: string, progress: readonly Progress[], paths: readonly string[], flags: WatchFlags): number {
  const finishedCount = progress.filter((step) => step === 'file').length;
  const [current, ...later] = flags.join ? [] : listHistoryFiles(paths).slice(finishedCount);
  const file = current?.path ?? paths.join(', ');
  if ((progress.at(-1) ?? 'file') !== 'file') printProblem(`the report of ${file} could not be written: ${why}`);
  else if (flags.json) printJson(buildCheckedFileJson(buildBrokenResult(file, `${file}: ${why}`, performance.now())));
  else print(`broken     ${escapeToOneLine(file)}: ${why}\n`);
  if (later.length > 0) printProblem(`files that were not checked: ${later.length}, from ${later[0]?.path} on`);
  return exitCodeOf(worstOf([...progress.filter((step) => step !== 'file'), 'broken']));
}
