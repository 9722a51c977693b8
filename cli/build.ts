/**
 * Builds the store before a command loads it, so that a verdict is about the code that is checked out. The command
 * comes only from the user's ordeal.yaml or `--build`. It is never part of a spec, a bundle or a queue's job.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { IS_WINDOWS } from '../runtime/platform.ts';
import { killTree } from '../runtime/process/windows-processes.ts';
import { knowsSecrets, maskSecrets } from '../runtime/secrets/mask.ts';
import { messageOf } from '../runtime/user-code/user-results.ts';
import { openProject } from '../trial/project/project.ts';
import {
  findProcessesByEnv,
  killAll,
  listProcessTree,
  MARKER_VARIABLE,
  signalAll,
} from '../world/processes/supervisor/process-tree.ts';
import { InterruptedError } from './fatal-error.ts';
import { printStderr } from './output/print.ts';
import { formatElapsed, HEARTBEAT_MS } from './output/progress.ts';
import { onShutdownRequest } from './shutdown.ts';

/** How long to wait for more output after the build has ended. */
const DRAIN_MS = 500;
/** How long an interrupted build may take to remove its half-written files. */
const CLEAN_UP_MS = 2000;
const POLL_MS = 50;

export interface BuildFlags {
  readonly config?: string | undefined;
  readonly build?: string | undefined;
  readonly quiet?: boolean | undefined;
}

/** Ends a command as broken, because a failed build says nothing about the store's consistency. */
export class BuildError extends Error {
  override readonly name = 'BuildError';
}

/**
 * Runs `--build` in the working directory, or else the project's `build` or the fallback in the project's root. Returns
 * false if there is none. An empty command states that nothing needs building. Throws BuildError, InputError or
 * InterruptedError.
 */
export async function buildStore(flags: BuildFlags, findFallback?: () => string | undefined): Promise<boolean> {
  const { root, config } = openProject(flags.config);
  const command = (flags.build ?? config.build ?? findFallback?.())?.trim();
  if (command === undefined) return false;
  if (command === '') return true;
  if (!flags.quiet) printStderr(`building: ${escapeToOneLine(maskSecrets(command))}\n`);
  // Without `set -e`, only the last of several lines could fail the build.
  const script = command.includes('\n') && !IS_WINDOWS ? `set -e\n${command}` : command;
  const cwd = flags.build === undefined ? root : '.';
  const startedAtMs = Date.now();
  // A status line would overwrite the build's own output.
  const printHeartbeat = () => printStderr(`still building after ${formatElapsed(startedAtMs)}\n`);
  const heartbeat = flags.quiet ? undefined : setInterval(printHeartbeat, HEARTBEAT_MS);
  const interrupt = new AbortController();
  const stopListening = onShutdownRequest(() => interrupt.abort());
  const failure = await runScript(script, cwd, interrupt.signal).catch(messageOf);
  stopListening();
  clearInterval(heartbeat);
  if (interrupt.signal.aborted) throw new InterruptedError('the build was interrupted');
  if (failure === null) return true;
  throw new BuildError(`the build failed (${failure}): ${maskSecrets(command)}`);
}

/** Returns how it failed, or null. Output that may end up in a CI log is masked; a terminal keeps its progress bars. */
async function runScript(script: string, cwd: string, interrupt: AbortSignal): Promise<string | null> {
  const output = process.stderr.isTTY || !knowsSecrets() ? 2 : 'pipe';
  const marker = randomUUID();
  const env = { ...process.env, [MARKER_VARIABLE]: marker };
  const child = spawn(script, { shell: true, cwd, env, stdio: ['ignore', output, output] });
  const stopped = once(interrupt, 'abort').then(() => stopBuild(child, marker));
  const pipes = [child.stdout, child.stderr].filter((pipe) => pipe !== null);
  const readers = pipes.map((input) =>
    createInterface({ input }).on('line', (line) => process.stderr.write(`${maskSecrets(line)}\n`)),
  );
  const drained = Promise.all(readers.map((reader) => once(reader, 'close')));
  const [status, signal] = await once(child, 'exit');
  // A daemon that the build has started may hold the pipes open.
  await Promise.race([drained, setTimeout(DRAIN_MS, null, { ref: false })]);
  if (interrupt.aborted) await stopped;
  for (const pipe of pipes) if (!pipe.destroyed) (pipe as Socket).unref();
  return status === 0 ? null : (signal ?? `exit code ${status}`);
}

/**
 * Ends every process of a build, also those whose parent has exited. A process group of its own would be simpler, but
 * the build would then lose the terminal, and survive a SIGKILL to Ordeal's group.
 */
async function stopBuild(shell: ChildProcess, marker: string): Promise<void> {
  const findShell = (): number[] => (shell.pid && (shell.exitCode ?? shell.signalCode) === null ? [shell.pid] : []);
  if (IS_WINDOWS) return findShell().forEach(killTree);
  const find = (): number[] => [...findShell(), ...findProcessesByEnv(marker)].flatMap((pid) => listProcessTree(pid));
  signalAll(new Set(find()), 'SIGTERM');
  const deadlineMs = performance.now() + CLEAN_UP_MS;
  while (find().length > 0 && performance.now() < deadlineMs) await setTimeout(POLL_MS);
  killAll(find);
}
