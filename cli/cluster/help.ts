import { COMMANDS, type CommandName } from '../../trial/repl/commands.ts';
import { tableLines } from '../output/print.ts';

const NODES = "NODE is n1, n2, ..., leader, follower, all, or last (the latest fault's target).";

export function commandHelp(names: readonly CommandName[]): string {
  const lines = tableLines(names.map((name) => [`${name} ${COMMANDS[name].usage}`, COMMANDS[name].summary]));
  return [...lines, ...(lines.some((line) => line.includes('NODE')) ? ['', NODES] : [])].join('\n');
}
