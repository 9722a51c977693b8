/**
 * Notices that code other than Ordeal's calls `process.exit`. Its exit code would be taken for an outcome, and 0 for a
 * pass.
 */

import { captureFrames, findUserLocation, isOrdealFile } from '../stack.ts';

export const EXIT_BROKEN = 4;
/** Codes from here on report a signal, such as Ctrl-C in a program that uses the library. They are kept. */
const EXIT_SIGNAL = 128;
/** The part of Node that defines `process.exit`. */
const PROCESS_EXIT_MODULE = 'node:internal/process/per_thread';

/**
 * On such a call, runs `report`, which must be synchronous, and sets the exit code to that of a broken trial. Returns a
 * function that stops listening.
 */
export function onForeignExit(report: (code: number, location: string) => void): () => void {
  const listener = (code: number): void => {
    const frames = captureFrames();
    const exitFrame = frames.findLastIndex(({ file }) => file === PROCESS_EXIT_MODULE);
    const callers = frames.slice(exitFrame + 1);
    if (exitFrame < 0 || isOrdealFile(callers[0]?.file ?? '')) return;
    if (code < EXIT_SIGNAL) process.exitCode = EXIT_BROKEN;
    report(code, findUserLocation(callers) ?? 'an unknown line');
  };
  process.setMaxListeners(process.getMaxListeners() + 1).on('exit', listener);
  return () => void process.off('exit', listener).setMaxListeners(process.getMaxListeners() - 1);
}
