/**
 * Runs `ordeal run` and `ordeal maelstrom` in a child process, and watches it for hangs and crashes.
 *
 * These commands call the user's client and model in their own process, where a debugger and the terminal reach them.
 * But Node handles no signal while such code loops, and a native addon can crash. So the parent forwards a shutdown
 * request, kills a child that does not acknowledge it, and records a crash as a broken trial.
 */

import { EXIT_INTERRUPTED } from '../../history/outcome.ts';
import { IS_WINDOWS } from '../../runtime/platform.ts';
import { endWithParent } from '../../runtime/process/end-with-parent.ts';
import { isWatched, mayRerunInChild, notifyParent, rerunInChild } from '../../runtime/process/watch-child.ts';
import { reportFatalError } from '../fatal-error.ts';
import { printProblem } from '../output/print.ts';
import { onShutdownRequest, type RunProcessState } from '../shutdown.ts';
import type { StartedTrialNote } from './crash.ts';

const ACKNOWLEDGE_TIMEOUT_MS = 6000;
/** These signals ask a process to end. Any other is a crash. */
const SHUTDOWN_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGPIPE'];

export const writeTrialNote = notifyParent<StartedTrialNote>;

/** Resolves to the command's exit code if another process has run it, and to null if this one should. */
export async function runInWatchedChild(): Promise<number | null> {
  if (isWatched) {
    endWithParent();
    notifyParent<RunProcessState>('running');
    process.once('exit', () => notifyParent<RunProcessState>('exited'));
  }
  if (!mayRerunInChild()) return null;
  const { child, ended, listNotes } = rerunInChild<RunProcessState | StartedTrialNote>('inherit');
  const hasReached = (state: RunProcessState): boolean => listNotes().includes(state);
  let isShutdownRequested = false;
  onShutdownRequest(() => {
    isShutdownRequested = true;
    // On Windows this would kill the child, which gets Ctrl-C from the console anyway.
    if (!IS_WINDOWS) child.kill('SIGTERM');
    setTimeout(() => {
      if (hasReached('ending')) return;
      printProblem(
        'the trial did not react, as if a client or a model loops; `ordeal report latest` judges what was recorded',
      );
      child.kill('SIGKILL');
      process.exit(EXIT_INTERRUPTED);
    }, ACKNOWLEDGE_TIMEOUT_MS).unref();
  });
  const { code, signal, exitReason } = await ended;
  if (signal === 'SIGTERM' || (isShutdownRequested && !hasReached('ending'))) return EXIT_INTERRUPTED;
  // An addon may exit with any code, and a process that Windows has killed exits with 1. Neither is a verdict.
  const hasCrashed =
    signal === null ? hasReached('running') && !hasReached('exited') : !SHUTDOWN_SIGNALS.includes(signal);
  if (!hasCrashed) return code ?? EXIT_INTERRUPTED;
  try {
    const { reportCrash } = await import('./crash.ts');
    return reportCrash(exitReason, listNotes().findLast((note) => typeof note === 'object') ?? null);
  } catch (error) {
    return reportFatalError(error);
  }
}
