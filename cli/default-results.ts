/** `npm start` always runs in Ordeal's own folder. If that is read-only, the default results folder lies elsewhere. */

import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Command } from 'commander';
import { ordealDirectory } from '../runtime/compiled.ts';
import { canWrite, ensureUserFolder } from '../runtime/writable-folder.mjs';
import { complain } from './output/print.ts';

/** These can use the trials that came with the clone, until the user has some of their own. */
const READERS = ['show', 'logs', 'export', 'report'];

export function moveDefaultResults(command: Command): void {
  if (command.getOptionValueSource('store') !== 'default' || relative(ordealDirectory(), '.') !== '') return;
  const usual: string = command.getOptionValue('store');
  if (canWrite(usual)) return;
  const moved = join(ensureUserFolder(ordealDirectory()), usual);
  if (READERS.includes(command.name()) && existsSync(usual) && !existsSync(moved)) return;
  command.setOptionValueWithSource('store', moved, 'default');
  complain(`this clone is read-only, so the results folder is ${moved} (--store names another)`);
  // npx sets the mode of the command's file, which only its owner may do.
  if (command.name() === 'run') complain('if "npx ordeal" fails here, write "node bin/ordeal.mjs"');
}
