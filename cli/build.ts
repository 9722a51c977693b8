/**
 * Builds the store before a command loads it, so that a verdict is about the code that is checked out. The command
 * comes only from the user's ordeal.yaml or `--build`. It is never part of a spec, a bundle or a queue's job.
 */

import { spawnSync } from 'node:child_process';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { IS_WINDOWS } from '../runtime/platform.ts';
import { hasPrivateNetwork } from '../runtime/process/private-network.ts';
import { openProject } from '../trial/project/project.ts';
import { printStderr } from './output/print.ts';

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
export function buildStore(flags: BuildFlags, findFallback?: () => string | undefined): boolean {
  const { root, config } = openProject(flags.config);
  const command = (flags.build ?? config.build ?? findFallback?.())?.trim();
  if (command === undefined) return false;
  // The process outside a private network has already built the store.
  if (command === '' || hasPrivateNetwork()) return true;
  if (!flags.quiet) printStderr(`building: ${escapeToOneLine(command)}\n`);
  // Without `set -e`, only the last of several lines could fail the build.
  const script = command.includes('\n') && !IS_WINDOWS ? `set -e\n${command}` : command;
  const cwd = flags.build === undefined ? root : '.';
  const { status, signal, error } = spawnSync(script, { shell: true, cwd, stdio: ['ignore', 2, 2] });
  if (status === 0) return true;
  throw new BuildError(`the build failed (${error?.message ?? signal ?? `exit code ${status}`}): ${command}`);
}
