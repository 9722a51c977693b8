/** One start of a described node: writes its files, and chooses its arguments by the kind of start. */

import fs from 'node:fs';
import path from 'node:path';
import { IS_WINDOWS, requirePlatformFeature } from '../../../runtime/platform.ts';
import { CONFIG_FILE_MTIME } from '../../../world/disk/damage.ts';
import type { Node, Program } from '../system.ts';
import { filled, filledCommand, inScript, type Scope } from './placeholders.ts';
import { programAt } from './programs.ts';
import type { NodeDescription } from './schema.ts';
import { isScriptFile } from './shell-text.ts';

/** What the fault `disk` makes a write fail with. */
const DISK_ERRORS = ['EIO', 'ENOSPC', 'EROFS'];

export function starterOf(description: NodeDescription, lists: Scope['lists']): (node: Node) => Program {
  const { command = [], environment, files = {}, setup } = description;
  /**
   * By trial and path. A file is written again only if its text changes, because some servers keep state in their
   * configuration.
   */
  const written = new Map<string, string>();
  // Any other word that begins with "./" is a file beside the description.
  const placed = (word: string): string =>
    word.startsWith('./') && Object.hasOwn(files, word.slice(2)) ? `{directory}${word.slice(1)}` : word;
  return (node) => {
    const scope = { node, lists };
    const start = startOf(description, node);
    const words = [...command, ...(start?.arguments ?? [])];
    const program = programAt(
      { command: words.map(placed), environment: { ...environment, ...start?.environment } },
      scope,
    );
    const first = setup && node.firstStart ? filledCommand(setup.map(placed), scope) : [];
    try {
      for (const [name, template] of Object.entries(files)) {
        const isScript = isScriptFile(name, files, [...first, ...program.command]);
        const text = filled(template, scope, isScript ? inScript : undefined);
        const file = path.join(node.directory, name);
        if (written.get(node.trial + file) === text && fs.existsSync(file)) continue;
        written.delete(node.trial + file);
        writeDurably(node.directory, name, text);
        written.set(node.trial + file, text);
      }
    } catch (error) {
      const { code = '', message } = error as NodeJS.ErrnoException;
      if (!node.syncsMatter || !DISK_ERRORS.includes(code)) throw error;
      // Like a server that cannot write, the node exits, and is started again when its disk has healed.
      return { command: ['sh', '-c', 'echo "$0" >&2; exit 1', `its files could not be written: ${message}`] };
    }
    return first.length === 0 ? program : { ...program, command: inSequence(first, program.command) };
  };
}

function startOf({ starts = {} }: NodeDescription, { joins, firstStart, number }: Node) {
  if (joins !== undefined) return starts.join;
  if (!firstStart) return starts.restart;
  return number === 1 ? (starts.bootstrap ?? starts.first) : starts.first;
}

/** Both commands are arguments of the script, which only holds their positions. */
function inSequence(first: readonly string[], second: readonly string[]): string[] {
  requirePlatformFeature('shell', '"setup"');
  const positions = first.map((_, at) => `"\${${at + 1}}"`).join(' ');
  return ['sh', '-c', `${positions} && shift ${first.length} && exec "$@"`, 'setup', ...first, ...second];
}

/** A power cut must not take the configuration away. */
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
