/**
 * Runs `ordeal run` and `ordeal maelstrom` in a child process, and watches it for hangs and crashes.
 *
 * These commands call the user's client and model in their own process, where a debugger and the terminal reach them.
 * But Node handles no signal while such code loops, and a native addon can crash. So the parent forwards a shutdown
 * request, kills a child that does not acknowledge it (by SIGUSR2, or a state file on Windows), and records a crash as
 * a broken trial.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXIT_INTERRUPTED } from '../../history/outcome.ts';
import { IS_WINDOWS } from '../../runtime/platform.ts';
import { endWithParent } from '../../runtime/process/end-with-parent.ts';
import { reportFatalError } from '../fatal-error.ts';
import { printProblem } from '../output/print.ts';
import { notifyParent, onShutdownRequest, PARENT_PID_ENV, type RunProcessState, STATE_FILE_ENV } from '../shutdown.ts';
import type { StartedTrialNote } from './crash.ts';

const WATCHED_COMMANDS = ['run', 'maelstrom'];
const ACKNOWLEDGE_TIMEOUT_MS = 6000;
/** Names the file in which the child tells the parent which trial it began. */
const NOTE_FILE_ENV = 'ORDEAL_SUPERVISOR_NOTE';
/** These signals ask a process to end. Any other is a crash. */
const SHUTDOWN_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGPIPE'];

export function writeTrialNote(note: StartedTrialNote): void {
  try {
    if (process.env[NOTE_FILE_ENV] !== undefined) writeFileSync(process.env[NOTE_FILE_ENV], JSON.stringify(note));
  } catch {
    // A crash is then reported without its trial.
  }
}

/** Resolves to the command's exit code if another process has run it, and to null if this one should. */
export async function runInWatchedChild([command = '']: readonly string[]): Promise<number | null> {
  const isDebugged = [...process.execArgv, process.env.NODE_OPTIONS].some((flag) => flag?.includes('--inspect'));
  if (!WATCHED_COMMANDS.includes(command) || isDebugged) return null;
  if (process.env[PARENT_PID_ENV] !== undefined) {
    endWithParent();
    notifyParent('running');
    process.once('exit', () => notifyParent('exited'));
    return null;
  }
  const noteFile = join(tmpdir(), `ordeal-run-${crypto.randomUUID()}.json`);
  const stateFile = `${noteFile}.progress`;
  const isChildIn = (state: RunProcessState): boolean =>
    existsSync(stateFile) && readFileSync(stateFile, 'utf8') === state;
  process.once('exit', () => {
    for (const file of [noteFile, stateFile]) rmSync(file, { force: true });
  });
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: {
      ...process.env,
      npm_lifecycle_event: undefined,
      [PARENT_PID_ENV]: String(process.pid),
      [NOTE_FILE_ENV]: noteFile,
      ...(IS_WINDOWS && { [STATE_FILE_ENV]: stateFile }),
    },
  });
  let isShutdownRequested = false;
  let hasAcknowledged = false;
  process.on('SIGUSR2', () => {
    hasAcknowledged = true;
  });
  onShutdownRequest(() => {
    isShutdownRequested = true;
    // On Windows this would kill the child, which gets Ctrl-C from the console anyway.
    if (!IS_WINDOWS) child.kill('SIGTERM');
    setTimeout(() => {
      if (hasAcknowledged || isChildIn('ending')) return;
      printProblem(
        'the trial did not react, as if a client or a model loops; `ordeal report latest` judges what was recorded',
      );
      child.kill('SIGKILL');
      process.exit(EXIT_INTERRUPTED);
    }, ACKNOWLEDGE_TIMEOUT_MS).unref();
  });
  const [code, killedBy] = await once(child, 'exit');
  // An exit code can stand for a signal, as in a shell.
  const signal = killedBy ?? Object.entries(constants.signals).find(([, number]) => code === 128 + number)?.[0];
  if (signal === 'SIGTERM' || (isShutdownRequested && !hasAcknowledged && !isChildIn('exited')))
    return EXIT_INTERRUPTED;
  // A process that Windows has killed exits with 1, which must not be taken for a violation.
  const hasCrashed =
    signal === undefined ? isChildIn('running') || isChildIn('ending') : !SHUTDOWN_SIGNALS.includes(signal);
  if (!hasCrashed) return code ?? EXIT_INTERRUPTED;
  try {
    const { reportCrash } = await import('./crash.ts');
    const exitReason = signal === undefined ? `exit code ${code}` : `signal ${signal}`;
    return reportCrash(exitReason, existsSync(noteFile) ? JSON.parse(readFileSync(noteFile, 'utf8')) : null);
  } catch (error) {
    return reportFatalError(error);
  }
}
