/**
 * `ordeal check` as a program of its own. Most checks take less time than compiling Ordeal, so bin/cached-script.mjs
 * starts this one from V8's code cache. It has no reports and loads no files of a project.
 */

import { CommanderError } from 'commander';
import { reportFatalError } from '../fatal-error.ts';
import { needsProject } from '../flags/checker.ts';
import { createCheckCommand } from './command.ts';

/**
 * Returns the exit code. Returns null, before anything was read or printed, if the command line needs the whole
 * program.
 */
export async function runFastCheck(args: readonly string[]): Promise<number | null> {
  let exitCode: number | null = null;
  const command = createCheckCommand((code) => {
    exitCode = code;
  });
  command.exitOverride().configureOutput({ writeOut() {}, writeErr() {} });
  // The error is silent and is caught below, so that the whole program takes over.
  command.hook('preAction', () => {
    if (command.opts().out !== undefined || needsProject(command.opts())) command.error('');
  });
  try {
    await command.parseAsync([...args], { from: 'user' });
    return exitCode;
  } catch (error) {
    return error instanceof CommanderError ? null : reportFatalError(error);
  }
}
