/**
 * Builds the `command` function for a system in YAML. On each start of a node, that function writes the node's
 * configuration files, and returns its program with the arguments for this kind of start: bootstrap, first, restart or
 * join.
 */

import fs from 'node:fs';
import path from 'node:path';
import { IS_WINDOWS, requirePlatformFeature } from '../../../runtime/platform.ts';
import { CONFIG_FILE_MTIME } from '../../../world/disk/damage.ts';
import type { Node, Program } from '../system.ts';
import { expandCommand, expandPlaceholders, type PlaceholderScope, requireShellSafe } from './placeholders.ts';
import { expandProgram } from './programs.ts';
import type { NodeDescription } from './schema.ts';
import { isScriptFile } from './shell-text.ts';

/** What the fault `disk` makes a write fail with. */
const DISK_ERRORS = ['EIO', 'ENOSPC', 'EROFS'];

export function createCommandFunction(
  description: NodeDescription,
  lists: PlaceholderScope['lists'],
): (node: Node) => Program {
  const { command = [], environment, files = {}, setup } = description;
  /**
   * The text last written, by trial and path. A file is written again only if its text changes, because some servers
   * keep state in their configuration.
   */
  const writtenTexts = new Map<string, string>();
  // "./name" refers to the node's directory if it is one of `files`. Otherwise it is a file beside the YAML file.
  const resolveGeneratedFile = (arg: string): string =>
    arg.startsWith('./') && Object.hasOwn(files, arg.slice(2)) ? `{directory}${arg.slice(1)}` : arg;
  return (node) => {
    const scope = { node, lists };
    const start = selectStart(description, node);
    const args = [...command, ...(start?.arguments ?? [])];
    const program = expandProgram(
      { command: args.map(resolveGeneratedFile), environment: { ...environment, ...start?.environment } },
      scope,
    );
    const setupCommand = setup && node.firstStart ? expandCommand(setup.map(resolveGeneratedFile), scope) : [];
    try {
      for (const [name, template] of Object.entries(files)) {
        const isScript = isScriptFile(name, files, [...setupCommand, ...program.command]);
        const text = expandPlaceholders(template, scope, isScript ? requireShellSafe : undefined);
        const file = path.join(node.directory, name);
        if (writtenTexts.get(node.trial + file) === text && fs.existsSync(file)) continue;
        writtenTexts.delete(node.trial + file);
        writeDurably(node.directory, name, text);
        writtenTexts.set(node.trial + file, text);
      }
    } catch (error) {
      const { code = '', message } = error as NodeJS.ErrnoException;
      if (!node.syncsMatter || !DISK_ERRORS.includes(code)) throw error;
      // Like a server that cannot write, the node exits, and is started again when its disk has healed.
      return { command: ['sh', '-c', 'echo "$0" >&2; exit 1', `its files could not be written: ${message}`] };
    }
    return setupCommand.length === 0 ? program : { ...program, command: chainCommands(setupCommand, program.command) };
  };
}

function selectStart({ starts = {} }: NodeDescription, { joins, firstStart, number }: Node) {
  if (joins !== undefined) return starts.join;
  if (!firstStart) return starts.restart;
  return number === 1 ? (starts.bootstrap ?? starts.first) : starts.first;
}

/**
 * Builds a command that runs `first` and then execs `second`. Both are passed as positional parameters, so the shell
 * interprets none of their text.
 */
function chainCommands(first: readonly string[], second: readonly string[]): string[] {
  requirePlatformFeature('shell', '"setup"');
  const positions = first.map((_, index) => `"\${${index + 1}}"`).join(' ');
  return ['sh', '-c', `${positions} && shift ${first.length} && exec "$@"`, 'setup', ...first, ...second];
}

/** Syncs the file and its directories, so that a simulated power cut cannot lose the configuration. */
function writeDurably(directory: string, name: string, text: string): void {
  const file = path.join(directory, name);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  fs.utimesSync(file, CONFIG_FILE_MTIME, CONFIG_FILE_MTIME);
  // Windows syncs no directory, and has no power cuts either.
  if (IS_WINDOWS) return;
  const parts = name.split('/');
  for (let depth = parts.length; depth >= 0; depth--) {
    const descriptor = fs.openSync(path.join(directory, ...parts.slice(0, depth)), 'r');
    try {
      fs.fsyncSync(descriptor);
    } finally {
      fs.closeSync(descriptor);
    }
  }
}
