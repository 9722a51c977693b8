/**
 * Shows a trial's progress on standard error. A terminal gets one updating line; other outputs get a line every five
 * seconds.
 */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import type { TrialProgress } from '../../trial/phases/driver.ts';

const PLAIN_INTERVAL_MS = 5000;
const TERMINAL_INTERVAL_MS = 100;
const ERASE_LINE = '\r\x1b[2K';

export interface ProgressLine {
  update(progress: TrialProgress): void;
  /** Erases the line before other output is printed. */
  clear(): void;
}

export function createProgressLine(stream: NodeJS.WriteStream): ProgressLine {
  let lastPrintedAtMs = 0;
  let lastOperations = 0;
  let lastElapsedNs = 0;
  let isShown = false;
  return {
    update(progress) {
      const now = Date.now();
      if (!stream.isTTY && now - lastPrintedAtMs < PLAIN_INTERVAL_MS) return;
      const operations = progress.ok + progress.fail + progress.info;
      // The counts fall when a simulation restarts from the beginning.
      if (operations < lastOperations) {
        lastOperations = 0;
        lastElapsedNs = 0;
      }
      const seconds = Math.max(0.001, (progress.elapsedNs - lastElapsedNs) / 1e9);
      const line = escapeToOneLine(describeProgress(progress, Math.round((operations - lastOperations) / seconds)));
      lastPrintedAtMs = now;
      lastOperations = operations;
      lastElapsedNs = progress.elapsedNs;
      isShown = true;
      if (stream.isTTY) stream.write(`${ERASE_LINE}${line.slice(0, (stream.columns || 80) - 1)}`);
      else stream.write(`${line}\n`);
    },
    clear() {
      if (isShown && stream.isTTY) stream.write(ERASE_LINE);
    },
  };
}

function describeProgress(progress: TrialProgress, perSecond: number): string {
  const elapsed = `${(progress.elapsedNs / 1e9).toFixed(1).padStart(5)} s`;
  const counts = `${progress.ok} ok, ${progress.fail} fail, ${progress.info} info`;
  const faults = progress.faults.length === 0 ? 'no fault' : progress.faults.join('; ');
  // 'ordeal' is the main phase, in which clients and the nemesis run.
  const phase = progress.phase === 'ordeal' ? faults : progress.phase;
  return `${elapsed}  ${perSecond} ops/s  ${counts}  leader ${progress.leader ?? '—'}  ${phase}`;
}

/**
 * A progress line for work other than a trial. It updates in place on a terminal, and is printed periodically
 * elsewhere.
 */
export interface StatusLine {
  show(text: () => string): void;
  clear(): void;
}

export function createStatusLine(stream: NodeJS.WriteStream, quiet: boolean): StatusLine {
  let lastPrintedAtMs = Date.now();
  return {
    show(text) {
      const now = Date.now();
      if (quiet || now - lastPrintedAtMs < (stream.isTTY ? TERMINAL_INTERVAL_MS : PLAIN_INTERVAL_MS)) return;
      lastPrintedAtMs = now;
      stream.write(stream.isTTY ? `${ERASE_LINE}${text().slice(0, Math.max(20, stream.columns - 1))}` : `${text()}\n`);
    },
    clear() {
      if (!quiet && stream.isTTY) stream.write(ERASE_LINE);
    },
  };
}
