/**
 * Builds the store before a command loads it, so that a verdict is about the code that is checked out. The command
 * comes only from the user's ordeal.yaml or `--build`. It is never part of a spec, a bundle or a queue's job.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { IS_WINDOWS } from '../runtime/platform.ts';
import { knowsSecrets, maskSecrets } from '../runtime/secrets/mask.ts';
import { messageOf } from '../runtime/user-code/user-results.ts';
import { openProject } from '../trial/project/project.ts';
import { printStderr } from './output/print.ts';
import { formatElapsed, HEARTBEAT_MS } from './output/progress.ts';

/** How long to wait for more output after the build has ended. */
const DRAIN_MS = 500;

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
 * false if there is none. An empty command states that nothing needs building. Throws BuildError or InputError.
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
  const failure = await runScript(script, cwd).catch(messageOf);
  clearInterval(heartbeat);
  if (failure === null) return true;
  throw new BuildError(`the build failed (${failure}): ${maskSecrets(command)}`);
}

/** Returns how it failed, or null. Output that may end up in a CI log is masked; a terminal keeps its progress bars. */
async function runScript(script: string, cwd: string): Promise<string | null> {
  const output = process.stderr.isTTY || !knowsSecrets() ? 2 : 'pipe';
  const child = spawn(script, { shell: true, cwd, stdio: ['ignore', output, output] });
  const pipes = [child.stdout, child.stderr].filter((pipe) => pipe !== null);
  const readers = pipes.map((input) =>
    createInterface({ input }).on('line', (line) => process.stderr.write(`${maskSecrets(line)}\n`)),
  );
  const drained = Promise.all(readers.map((reader) => once(reader, 'close')));
  const [status, signal] = await once(child, 'exit');
  // A daemon that the build has started may hold the pipes open.
  await Promise.race([drained, setTimeout(DRAIN_MS, null, { ref: false })]);
  for (const pipe of pipes) if (!pipe.destroyed) (pipe as Socket).unref();
  return status === 0 ? null : (signal ?? `exit code ${status}`);
}
