/**
 * Redirects the default results folder (`--store`) to a per-user folder when a command runs inside a read-only clone of
 * Ordeal. `npm start` always runs inside the clone.
 */

import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Command } from 'commander';
import { ordealDirectory } from '../runtime/compiled.ts';
import { canWrite, ensureUserFolder } from '../runtime/writable-folder.mjs';
import { printProblem } from './output/print.ts';

/** These can use the trials that came with the clone, until the user has some of their own. */
const READING_COMMANDS = ['show', 'logs', 'export', 'report'];

export function redirectDefaultResults(command: Command): void {
  if (command.getOptionValueSource('store') !== 'default' || relative(ordealDirectory(), '.') !== '') return;
  const defaultFolder: string = command.getOptionValue('store');
  if (canWrite(defaultFolder)) return;
  const userFolder = join(ensureUserFolder(ordealDirectory()), defaultFolder);
  if (READING_COMMANDS.includes(command.name()) && existsSync(defaultFolder) && !existsSync(userFolder)) return;
  command.setOptionValueWithSource('store', userFolder, 'default');
  printProblem(`this clone is read-only, so the results folder is ${userFolder} (--store names another)`);
  // npx sets the mode of the command's file, which only its owner may do.
  if (command.name() === 'run') printProblem('if "npx ordeal" fails here, write "node bin/ordeal.mjs"');
}
