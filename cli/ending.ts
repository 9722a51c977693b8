/** Detects a request to shut down. That is a signal, or the exit of a parent shell that did not forward its signal. */

import { closeSync, writeFileSync } from 'node:fs';
import { isatty } from 'node:tty';
import { EXIT_INTERRUPTED } from '../history/outcome.ts';

const LOOKED_EVERY_MS = 250;
/** Ctrl-C arrives twice, from the terminal and from npm. Signals this close together count as one request. */
const SAME_WISH_MS = 1000;

/** Names the process that supervises this one. */
export const SUPERVISOR = 'ORDEAL_SUPERVISOR';

/** Windows has no signals, so there the supervised process tells how far it is in the file that this names. */
export const PROGRESS = 'ORDEAL_SUPERVISOR_PROGRESS';
export type Progress = 'running' | 'ending' | 'exited';

export function tellSupervisor(progress: Progress): void {
  const { [SUPERVISOR]: pid, [PROGRESS]: file } = process.env;
  try {
    if (file !== undefined) writeFileSync(file, progress);
    else if (pid !== undefined && progress === 'ending') process.kill(Number(pid), 'SIGUSR2');
  } catch {
    // It has already exited, or the temporary folder cannot be written.
  }
}

/**
 * Calls back on the first shutdown request and exits immediately on the second. Returns a function that stops
 * listening. npx and `npm run` start the command in a shell and send SIGTERM only to that shell. If the shell's exit
 * did not count as a request, the command would run forever.
 */
export function onEnding(callback: () => void): () => void {
  const signals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  let toldAt: number | null = null;
  const told = (): void => {
    const now = performance.now();
    if (toldAt !== null && now - toldAt > SAME_WISH_MS) process.exit(EXIT_INTERRUPTED);
    if (toldAt !== null) return;
    toldAt = now;
    tellSupervisor('ending');
    // The terminal or the reader of a pipe may be gone by now, which must not cut the clean-up short.
    for (const stream of [process.stdout, process.stderr]) stream.removeAllListeners('error').on('error', () => {});
    // Node aborts at its exit if it cannot restore the settings of a terminal that it still has open.
    process.once('exit', () => {
      for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
    });
    callback();
  };
  for (const signal of signals) process.on(signal, told);
  const shell = process.ppid;
  const watch =
    process.env.npm_lifecycle_event !== undefined
      ? setInterval(() => {
          if (process.ppid !== shell && toldAt === null) told();
        }, LOOKED_EVERY_MS).unref()
      : undefined;
  return () => {
    clearInterval(watch);
    for (const signal of signals) process.off(signal, told);
  };
}
