/** Detects a request to shut down. That is a signal, or the exit of a parent shell that did not forward its signal. */

import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { EXIT_INTERRUPTED } from '../history/outcome.ts';
import { notifyParent } from '../runtime/process/watch-child.ts';

const PARENT_POLL_INTERVAL_MS = 250;
/** Ctrl-C arrives twice, from the terminal and from npm. Signals this close together count as one request. */
const DUPLICATE_SIGNAL_WINDOW_MS = 1000;

/** What a command tells the parent that watches it for hangs and crashes (see run/parent-process.ts). */
export type RunProcessState = 'running' | 'ending' | 'exited';

/**
 * Calls back on the first shutdown request and exits immediately on the second. Returns a function that stops
 * listening. npx and `npm run` start the command in a shell and send SIGTERM only to that shell. If the shell's exit
 * did not count as a request, the command would run forever.
 */
export function onShutdownRequest(callback: () => void): () => void {
  const signals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  let requestedAtMs: number | null = null;
  const handleRequest = (): void => {
    const now = performance.now();
    if (requestedAtMs !== null && now - requestedAtMs > DUPLICATE_SIGNAL_WINDOW_MS) process.exit(EXIT_INTERRUPTED);
    if (requestedAtMs !== null) return;
    requestedAtMs = now;
    notifyParent<RunProcessState>('ending');
    // The terminal or the reader of a pipe may be gone by now, which must not cut the clean-up short.
    for (const stream of [process.stdout, process.stderr]) stream.removeAllListeners('error').on('error', () => {});
    // Node aborts at its exit if it cannot restore the settings of a terminal that it still has open.
    process.once('exit', () => {
      for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
    });
    callback();
  };
  for (const signal of signals) process.on(signal, handleRequest);
  const shellPid = process.ppid;
  const parentPoll =
    process.env.npm_lifecycle_event !== undefined
      ? setInterval(() => {
          if (process.ppid !== shellPid && requestedAtMs === null) handleRequest();
        }, PARENT_POLL_INTERVAL_MS).unref()
      : undefined;
  return () => {
    clearInterval(parentPoll);
    for (const signal of signals) process.off(signal, handleRequest);
  };
}
