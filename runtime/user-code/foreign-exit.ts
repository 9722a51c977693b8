/**
 * Notices that code other than Ordeal's calls `process.exit`. Its exit code would be taken for an outcome, and 0 for a
 * pass.
 */

import { foreignPlace, isOrdeals, stackFrames } from '../stack.ts';

export const EXIT_BROKEN = 4;
/** Codes from here on report a signal, such as Ctrl-C in a program that uses the library. They are kept. */
const EXIT_SIGNAL = 128;
/** The part of Node that defines `process.exit`. */
const NODES_EXIT = 'node:internal/process/per_thread';

/**
 * Calls `tell`, which cannot wait for anything, and makes the process end as broken. Returns a function that stops
 * listening.
 */
export function onForeignExit(tell: (code: number, place: string) => void): () => void {
  const listener = (code: number): void => {
    const frames = stackFrames();
    const exit = frames.findLastIndex(({ file }) => file === NODES_EXIT);
    const callers = frames.slice(exit + 1);
    if (exit < 0 || isOrdeals(callers[0]?.file ?? '')) return;
    if (code < EXIT_SIGNAL) process.exitCode = EXIT_BROKEN;
    tell(code, foreignPlace(callers) ?? 'an unknown line');
  };
  process.setMaxListeners(process.getMaxListeners() + 1).on('exit', listener);
  return () => void process.off('exit', listener).setMaxListeners(process.getMaxListeners() - 1);
}
