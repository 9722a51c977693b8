/**
 * Shows progress on standard error. A terminal gets one line that updates. A log gets a line when something changes,
 * and one each half minute.
 */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import type { TrialProgress } from '../../trial/phases/driver.ts';
import { printStderr } from './print.ts';

const INTERVAL_MS = { terminal: 100, verboseLog: 5000, log: 30_000 };
/** For builds and reruns, which somebody watches even if their output goes through a pipe. */
export const HEARTBEAT_MS = 10_000;
const ERASE_LINE = '\r\x1b[2K';

interface ProgressFlags {
  readonly quiet?: boolean;
  readonly verbose?: boolean;
}

export interface StatusLine {
  /** Sets the line's text. A log gets it at once if `state` is given, and differs from the last one. */
  show(text: () => string, state?: string): void;
  /** Erases the line before other output is printed, and stops it until the next `show`. */
  clear(): void;
}

export function createStatusLine(
  stream: NodeJS.WriteStream,
  { quiet, verbose }: ProgressFlags,
  silenceMs = INTERVAL_MS.log,
): StatusLine {
  const logIntervalMs = verbose ? INTERVAL_MS.verboseLog : silenceMs;
  const intervalMs = stream.isTTY ? INTERVAL_MS.terminal : logIntervalMs;
  let dueAtMs = stream.isTTY || verbose ? 0 : Date.now() + intervalMs;
  let lastState: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  const show = (text: () => string, state = lastState): void => {
    if (quiet) return;
    if (Date.now() >= dueAtMs || state !== lastState) {
      const line = escapeToOneLine(text());
      stream.write(stream.isTTY ? ERASE_LINE + line.slice(0, (stream.columns || 80) - 1) : `${line}\n`);
      dueAtMs = Date.now() + intervalMs;
      lastState = state;
    }
    // A slow trial may report nothing for minutes.
    clearTimeout(timer);
    timer = setTimeout(show, Math.max(0, dueAtMs - Date.now()), text).unref();
  };
  const clear = (): void => {
    if (timer !== undefined && stream.isTTY) stream.write(ERASE_LINE);
    clearTimeout(timer);
    timer = undefined;
  };
  return { show, clear };
}

/** A status line that adds the time since it was created, so that it moves during one long run too. */
export function createTimedStatusLine(stream: NodeJS.WriteStream, flags: ProgressFlags): StatusLine {
  const { show, clear } = createStatusLine(stream, flags, HEARTBEAT_MS);
  const startedAtMs = Date.now();
  return { show: (text, state) => show(() => `${formatElapsed(startedAtMs)}  ${text()}`, state), clear };
}

export const formatElapsed = (startedAtMs: number): string => `${Math.round((Date.now() - startedAtMs) / 1000)} s`;

/** Says why a trial has not begun yet. On a terminal, the status line then goes on below. */
export function printPreflightError(error: string, { quiet }: ProgressFlags): void {
  if (quiet) return;
  if (process.stderr.isTTY) process.stderr.write(ERASE_LINE);
  printStderr(`the trial's first calls are still failing: ${error}\n`);
}

/** Returns a listener that shows a trial's progress on `line`, with the rate since its previous call. */
export function createProgressListener(line: StatusLine, prefix = ''): (progress: TrialProgress) => void {
  const start = { operations: 0, elapsedNs: 0 };
  let last = start;
  return ({ ok, fail, info, elapsedNs, faults, leader, phase }) => {
    // The simulator's last report may come after the verdict has been printed.
    if (phase === 'done') return;
    const operations = ok + fail + info;
    // The counts fall when a trial starts again.
    if (operations < last.operations) last = start;
    const perSecond = Math.round((operations - last.operations) / Math.max(0.001, (elapsedNs - last.elapsedNs) / 1e9));
    last = { operations, elapsedNs };
    const elapsed = `${(elapsedNs / 1e9).toFixed(1).padStart(5)} s`;
    // 'ordeal' is the main phase, in which clients and the nemesis run.
    const activity = phase === 'ordeal' ? faults.join('; ') || 'no fault' : phase;
    const counts = `${ok} ok, ${fail} fail, ${info} info`;
    line.show(() => `${prefix}${elapsed}  ${perSecond} ops/s  ${counts}  leader ${leader ?? '—'}  ${activity}`);
  };
}
