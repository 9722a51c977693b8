/** The commands of the `ordeal cluster` REPL: their help, and how a line is parsed and completed. */

import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { ClockSetting } from '../../world/world.ts';
import { findClosestName, InputError } from '../input-error.ts';
import { parseDuration } from '../spec/duration.ts';
import { formatToken, NIL, type ReplToken, tokenize } from './tokens.ts';

export const COMMANDS = {
  put: { usage: 'KEY VALUE [via NODE]', summary: 'write a value; quote one that has spaces' },
  get: { usage: 'KEY [via NODE]', summary: `print a value, or ${NIL} for a missing key` },
  cas: { usage: 'KEY OLD NEW [via NODE]', summary: 'write NEW if the key holds OLD: true or false' },
  delete: { usage: 'KEY [via NODE]', summary: 'remove a key' },
  kill: { usage: 'NODE...', summary: 'kill processes; unsynced data is lost' },
  restart: { usage: '[NODE...]', summary: 'start nodes again (default: all that are down)' },
  pause: { usage: 'NODE...', summary: 'freeze processes' },
  resume: { usage: '[NODE...]', summary: 'let them go on (default: all that are paused)' },
  partition: { usage: 'NODE... [| NODE...]', summary: 'cut each group off from all other nodes' },
  clock: { usage: 'NODE +2s|-500ms|0.5x', summary: 'make a clock jump, or change its speed' },
  heal: { usage: '', summary: 'end every fault' },
  add: { usage: '[NODE...]', summary: 'add members (default: one new node)' },
  remove: { usage: 'NODE...', summary: 'remove members' },
  transfer: { usage: '[NODE]', summary: 'hand leadership over (default: to a follower)' },
  snapshot: { usage: '[NODE...]', summary: 'compact logs (default: on all running members)' },
  status: { usage: '', summary: 'show the nodes and the active faults' },
  log: { usage: '[NODE...] [COUNT]', summary: 'show the end of Raft logs; "all" compares them' },
  wait: { usage: 'DURATION', summary: 'let time pass, such as 500ms or 2s' },
  help: { usage: '[COMMAND]', summary: 'list the commands' },
  quit: { usage: '', summary: 'heal, read the keys back, and judge (Ctrl-D)' },
} as const satisfies Record<string, { readonly usage: string; readonly summary: string }>;

export type CommandName = keyof typeof COMMANDS;
export const COMMAND_NAMES = Object.keys(COMMANDS) as CommandName[];

/** Words that stand for nodes. */
export const NODE_SELECTORS = ['leader', 'follower', 'last', 'all'];

/** What other tools call these commands. */
const SYNONYMS: { readonly [name in CommandName]?: readonly string[] } = {
  put: ['set', 'write'],
  get: ['read'],
  delete: ['del', 'rm'],
  kill: ['stop', 'crash'],
  partition: ['isolate'],
  snapshot: ['compact'],
  status: ['members', 'leader'],
  wait: ['sleep'],
};

/** A parsed line. Its nodes are not resolved yet, so they may be selectors such as "leader". */
export type ReplCommand =
  | { readonly name: 'operation'; readonly invocation: Invocation; readonly via: string | undefined }
  | { readonly name: 'kill' | 'restart' | 'pause' | 'resume' | 'add' | 'remove'; readonly nodes: readonly string[] }
  | { readonly name: 'partition'; readonly groups: readonly (readonly string[])[] }
  | { readonly name: 'clock'; readonly nodes: readonly string[]; readonly setting: ClockSetting }
  | { readonly name: 'transfer'; readonly node: string }
  | { readonly name: 'snapshot'; readonly nodes: readonly string[] }
  | { readonly name: 'log'; readonly nodes: readonly string[]; readonly count: number }
  | { readonly name: 'wait'; readonly ms: number }
  | { readonly name: 'help'; readonly about: readonly CommandName[] }
  | { readonly name: 'heal' | 'status' | 'quit' };

const OPERAND_COUNTS = { put: 2, get: 1, cas: 3, delete: 1 } as const;
const isOperation = (name: string): name is keyof typeof OPERAND_COUNTS => Object.hasOwn(OPERAND_COUNTS, name);

const DEFAULT_LOG_ENTRIES = 20;
const DAY_MS = 86_400_000;

/** Null for a blank line or a comment. Throws InputError. */
export function parseCommand(line: string): ReplCommand | null {
  const [first, ...words] = tokenize(line);
  if (first === undefined) return null;
  const name = parseCommandName(first.text);
  const command = isOperation(name) ? parseOperation(name, words) : parseControlCommand(name, words);
  if (command !== null) return command;
  const needsQuotes = name === 'put' && (words.length > OPERAND_COUNTS.put || line.includes(' #'));
  const hint = needsQuotes ? '; quote a value that has spaces or begins with #' : '';
  throw new InputError(`usage: ${name} ${COMMANDS[name].usage}${hint}`.trimEnd());
}

function parseCommandName(typed: string): CommandName {
  const word = typed.toLowerCase().slice(0, 50);
  if (word === 'exit') return 'quit';
  if (word === '?') return 'help';
  const found = COMMAND_NAMES.find((name) => name === word);
  if (found !== undefined) return found;
  // Anagrams count too: in a three-letter name, two swapped letters already exceed the allowed edit distance.
  const sortLetters = (text: string): string => [...text].sort().join('');
  const suggestion =
    COMMAND_NAMES.find((name) => SYNONYMS[name]?.includes(word) || sortLetters(name) === sortLetters(word)) ??
    findClosestName(word, COMMAND_NAMES);
  const hint = suggestion === null ? '' : ` (did you mean "${suggestion}"?)`;
  throw new InputError(`unknown command "${word}"${hint}; "help" lists the commands`);
}

function parseOperation(f: keyof typeof OPERAND_COUNTS, words: readonly ReplToken[]): ReplCommand | null {
  const rest = words.slice(OPERAND_COUNTS[f]).map(({ text }) => text.toLowerCase());
  if (words.length !== OPERAND_COUNTS[f] && !(rest.length === 2 && rest[0] === 'via')) return null;
  const values = words
    .slice(1, OPERAND_COUNTS[f])
    .map(({ text, isQuoted }) => (text === NIL && !isQuoted ? null : text));
  if (values.at(-1) === null) throw new InputError(`${NIL} cannot be written: use "delete", or quote it`);
  const invocation = { f, key: words[0]?.text ?? '', value: f === 'cas' ? values : (values[0] ?? null) };
  return { name: 'operation', invocation, via: rest[1] };
}

function parseControlCommand(
  name: Exclude<CommandName, keyof typeof OPERAND_COUNTS>,
  typed: readonly ReplToken[],
): ReplCommand | null {
  const text = typed.map((word) => word.text.toLowerCase()).join(' ');
  const split = (list: string): string[] => list.match(/[^\s,{}]+/g) ?? [];
  const words = split(text);
  switch (name) {
    case 'kill':
    case 'pause':
    case 'remove':
      return words.length === 0 ? null : { name, nodes: words };
    case 'restart':
    case 'resume':
    case 'add':
      return { name, nodes: words };
    case 'transfer':
      return words.length > 1 ? null : { name, node: words[0] ?? 'follower' };
    case 'snapshot':
      return { name, nodes: words.length === 0 ? ['all'] : words };
    case 'partition': {
      const groups = text.split('|').map(split);
      return groups.some((group) => group.length === 0) ? null : { name, groups };
    }
    case 'clock': {
      const setting = parseClockSetting(words.pop() ?? '');
      return setting === null || words.length === 0 ? null : { name, nodes: words, setting };
    }
    case 'log': {
      const count = /^\d+$/.test(words.at(-1) ?? '') ? Number(words.pop()) : DEFAULT_LOG_ENTRIES;
      return count === 0 ? null : { name, nodes: words, count };
    }
    case 'wait':
      return { name, ms: parseDurationMs(text) };
    case 'help':
      return { name, about: words.length === 0 ? COMMAND_NAMES : words.map(parseCommandName) };
    case 'heal':
    case 'status':
    case 'quit':
      return words.length === 0 ? { name } : null;
  }
}

function parseDurationMs(text: string): number {
  const ms = parseDuration(text);
  if (ms === null || ms === 0 || ms > DAY_MS) throw new InputError('give a duration from 1ms to 24h, such as 2s');
  return ms;
}

function parseClockSetting(word: string): ClockSetting | null {
  if (!/^[+-]?\d/.test(word)) return null;
  if (!word.endsWith('x'))
    return { offsetNs: (word.startsWith('-') ? -MS : MS) * parseDurationMs(word.replace(/^[+-]/, '')), ratePpm: 0 };
  const speed = Number(word.slice(0, -1));
  if (!(speed >= 0.1 && speed <= 10)) throw new InputError('give a speed from 0.1x to 10x');
  return { offsetNs: 0, ratePpm: Math.round((speed - 1) * 1e6) };
}

/** The words that can replace the line's unfinished last one, and that word. */
export function completeLine(line: string, nodes: readonly string[], keys: readonly string[]): [string[], string] {
  const words: string[] = line.match(/"(?:[^"\\]|\\.)*"?|'[^']*'?|\S+/g) ?? [];
  const prefix = line.endsWith(words.at(-1) ?? '') ? (words.pop() ?? '') : '';
  const [name = 'help', ...before] = words;
  const targets = [...nodes, ...NODE_SELECTORS];
  const choices = (): readonly string[] => {
    if (name === 'help') return COMMAND_NAMES;
    if (isOperation(name))
      return before.length === 0
        ? keys.map(formatToken)
        : ([['via'], targets][before.length - OPERAND_COUNTS[name]] ?? []);
    return COMMAND_NAMES.some((command) => command === name && COMMANDS[command].usage.includes('NODE')) ? targets : [];
  };
  const matches = choices().filter((word) => word.startsWith(prefix));
  return [matches.map((word) => `${word} `), prefix];
}
