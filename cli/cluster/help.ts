/** Formats the table of REPL commands, for `ordeal cluster --help` and for `help` at its prompt. */

import { COMMANDS, type CommandName } from '../../trial/repl/commands.ts';
import { formatTableLines } from '../output/print.ts';

const NODE_LEGEND = "NODE is n1, n2, ..., leader, follower, all, or last (the latest fault's target).";

export function formatReplHelp(names: readonly CommandName[]): string {
  const lines = formatTableLines(names.map((name) => [`${name} ${COMMANDS[name].usage}`, COMMANDS[name].summary]));
  return [...lines, ...(lines.some((line) => line.includes('NODE')) ? ['', NODE_LEGEND] : [])].join('\n');
}
