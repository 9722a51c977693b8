/**
 * `run` calls the user's client and model in its own process, where a debugger and the terminal reach them. Node handles no signal while
 * such code loops, so the command runs inside a second process that only waits for Ctrl-C.
 */

import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { EXIT_INTERRUPTED } from '../history/outcome.ts';
import { endWithParent } from '../runtime/end-with-parent.ts';
import { onEnding, SUPERVISOR } from './ending.ts';
import { complain } from './print.ts';

const SUPERVISED = ['run', 'maelstrom'];
const REACT_MS = 6000;

/** Resolves to the command's exit code if another process has run it, and to null if this one should. */
export async function runSupervised([command = '']: readonly string[]): Promise<number | null> {
  const isDebugged = [...process.execArgv, process.env.NODE_OPTIONS].some((flag) => flag?.includes('--inspect'));
  if (!SUPERVISED.includes(command) || isDebugged) return null;
  if (process.env[SUPERVISOR] !== undefined) {
    endWithParent();
    return null;
  }
  const inner = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: { ...process.env, npm_lifecycle_event: undefined, [SUPERVISOR]: String(process.pid) },
  });
  let hasReacted = false;
  process.on('SIGUSR2', () => {
    hasReacted = true;
  });
  onEnding(() => {
    inner.kill('SIGTERM');
    setTimeout(() => {
      if (hasReacted) return;
      complain(
        'the trial did not react, as if a client or a model loops; `ordeal report latest` judges what was recorded',
      );
      inner.kill('SIGKILL');
      process.exit(EXIT_INTERRUPTED);
    }, REACT_MS).unref();
  });
  return new Promise((resolve, reject) => {
    inner.on('error', reject);
    inner.on('exit', (code, signal) =>
      resolve(code ?? (signal === 'SIGTERM' ? EXIT_INTERRUPTED : 128 + constants.signals[signal ?? 'SIGKILL'])),
    );
  });
}
