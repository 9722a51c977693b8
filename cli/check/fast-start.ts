/**
 * `ordeal check` as a program of its own. Most checks take less time than compiling Ordeal, so bin/cached-script.mjs
 * starts this one from V8's code cache. It has no reports and no project, and of the user's files it loads only a
 * model and a map that Node can import by itself.
 */

import { CommanderError } from 'commander';
import { isPlainModule } from '../../runtime/user-code/plain-module.ts';
import { reportFatalError } from '../fatal-error.ts';
import { needsProject } from '../flags/checker.ts';
import { createCheckCommand } from './command.ts';
import { delayOptimization } from './optimizer.ts';
import { listInputSizes, needsWatching, runWatchedCheck, type WatchFlags } from './watched-process.ts';

/**
 * Returns the exit code. Returns null, before anything was read or printed, if the command line needs the whole
 * program.
 * @param hasCodeCache false if the caller is going to save one
 */
export async function runFastCheck(args: readonly string[], hasCodeCache: boolean): Promise<number | null> {
  let exitCode: number | null = null;
  const command = createCheckCommand((code) => {
    exitCode = code;
  });
  command.exitOverride().configureOutput({ writeOut() {}, writeErr() {} });
  command.hook('preAction', async () => {
    const flags = command.opts<WatchFlags & { out?: string; map?: string }>();
    const { model = '', map, out } = flags;
    const isPlain = out === undefined && (map === undefined || isPlainModule(map));
    const mayLoadModel = isPlain && isPlainModule(model) && !needsProject({ ...flags, model: undefined });
    if (needsWatching(command.args, flags, !mayLoadModel && needsProject(flags)))
      exitCode = await runWatchedCheck(command.args, flags);
    else if (mayLoadModel) {
      const { loadPlainModel } = await import('../../trial/imported/plain-model.ts');
      command.setOptionValue('loadedModel', (await loadPlainModel(model)) ?? undefined);
    }
    // The error is silent and is caught below. It skips the action, which a child has run or the whole program will.
    if (exitCode !== null || !isPlain || needsProject(flags)) command.error('');
    if (hasCodeCache) delayOptimization(listInputSizes(command.args));
  });
  try {
    await command.parseAsync([...args], { from: 'user' });
    return exitCode;
  } catch (error) {
    return error instanceof CommanderError ? exitCode : reportFatalError(error);
  }
}
