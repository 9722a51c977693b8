/**
 * `run` calls the user's client and model in its own process, where a debugger and the terminal reach them. Node
 * handles no signal while such code loops, and a native addon can crash, so the command runs inside a second process
 * that waits for Ctrl-C and for a crash.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXIT_INTERRUPTED } from '../../history/outcome.ts';
import { IS_WINDOWS } from '../../runtime/platform.ts';
import { endWithParent } from '../../runtime/process/end-with-parent.ts';
import { onEnding, PROGRESS, type Progress, SUPERVISOR, tellSupervisor } from '../ending.ts';
import { tellFailure } from '../failure.ts';
import { complain } from '../output/print.ts';
import type { TrialNote } from './crash.ts';

const SUPERVISED = ['run', 'maelstrom'];
const REACT_MS = 6000;
/**
 * Names the file through which the supervisor learns of the trial. A channel would not reach a process in a private
 * network.
 */
const NOTE = 'ORDEAL_SUPERVISOR_NOTE';
/** These signals ask a process to end. Any other is a crash. */
const REQUESTS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGPIPE'];

export function noteTrial(note: TrialNote): void {
  try {
    if (process.env[NOTE] !== undefined) writeFileSync(process.env[NOTE], JSON.stringify(note));
  } catch {
    // A crash is then told without its trial.
  }
}

/** Resolves to the command's exit code if another process has run it, and to null if this one should. */
export async function runSupervised([command = '']: readonly string[]): Promise<number | null> {
  const isDebugged = [...process.execArgv, process.env.NODE_OPTIONS].some((flag) => flag?.includes('--inspect'));
  if (!SUPERVISED.includes(command) || isDebugged) return null;
  if (process.env[SUPERVISOR] !== undefined) {
    endWithParent();
    tellSupervisor('running');
    process.once('exit', () => tellSupervisor('exited'));
    return null;
  }
  const note = join(tmpdir(), `ordeal-run-${crypto.randomUUID()}.json`);
  const progress = `${note}.progress`;
  const is = (state: Progress): boolean => existsSync(progress) && readFileSync(progress, 'utf8') === state;
  process.once('exit', () => {
    for (const file of [note, progress]) rmSync(file, { force: true });
  });
  const inner = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: {
      ...process.env,
      npm_lifecycle_event: undefined,
      [SUPERVISOR]: String(process.pid),
      [NOTE]: note,
      ...(IS_WINDOWS && { [PROGRESS]: progress }),
    },
  });
  let wasAsked = false;
  let hasReacted = false;
  process.on('SIGUSR2', () => {
    hasReacted = true;
  });
  onEnding(() => {
    wasAsked = true;
    // On Windows this would kill it, and the console tells it anyway.
    if (!IS_WINDOWS) inner.kill('SIGTERM');
    setTimeout(() => {
      if (hasReacted || is('ending')) return;
      complain(
        'the trial did not react, as if a client or a model loops; `ordeal report latest` judges what was recorded',
      );
      inner.kill('SIGKILL');
      process.exit(EXIT_INTERRUPTED);
    }, REACT_MS).unref();
  });
  const [code, killedBy] = await once(inner, 'exit');
  // The process that enters a private network passes a signal on as an exit code, as a shell does.
  const signal = killedBy ?? Object.entries(constants.signals).find(([, number]) => code === 128 + number)?.[0];
  if (signal === 'SIGTERM' || (wasAsked && !hasReacted && !is('exited'))) return EXIT_INTERRUPTED;
  // A process that Windows has killed exits with 1, which must not be taken for a violation.
  const hasCrashed = signal === undefined ? is('running') || is('ending') : !REQUESTS.includes(signal);
  if (!hasCrashed) return code ?? EXIT_INTERRUPTED;
  try {
    const { tellCrash } = await import('./crash.ts');
    const how = signal === undefined ? `exit code ${code}` : `signal ${signal}`;
    return tellCrash(how, existsSync(note) ? JSON.parse(readFileSync(note, 'utf8')) : null);
  } catch (error) {
    return tellFailure(error);
  }
}
