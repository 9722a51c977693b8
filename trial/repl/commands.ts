/** The commands that a person can type: their help, and how a line is parsed and completed. */

import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { ClockSetting } from '../../world/world.ts';
import { findClosestName, InputError } from '../input-error.ts';
import { parseDuration } from '../spec/duration.ts';
import { asWord, NIL, type Word, wordsOf } from './words.ts';

export const COMMANDS = {
  put: ['KEY VALUE [via NODE]', 'write a value; quote one that has spaces'],
  get: ['KEY [via NODE]', `print a value, or ${NIL} for a missing key`],
  cas: ['KEY OLD NEW [via NODE]', 'write NEW if the key holds OLD: true or false'],
  delete: ['KEY [via NODE]', 'remove a key'],
  kill: ['NODE...', 'kill processes; unsynced data is lost'],
  restart: ['[NODE...]', 'start nodes again (default: all that are down)'],
  pause: ['NODE...', 'freeze processes'],
  resume: ['[NODE...]', 'let them go on (default: all that are paused)'],
  partition: ['NODE... [| NODE...]', 'cut each group off from all other nodes'],
  clock: ['NODE +2s|-500ms|0.5x', 'make a clock jump, or change its speed'],
  heal: ['', 'end every fault'],
  add: ['[NODE...]', 'add members (default: one new node)'],
  remove: ['NODE...', 'remove members'],
  status: ['', 'show the nodes and the active faults'],
  log: ['[NODE] [COUNT]', "show the last entries of a node's Raft log"],
  wait: ['DURATION', 'let time pass, such as 500ms or 2s'],
  help: ['[COMMAND]', 'list the commands'],
  quit: ['', 'heal, read the keys back, and judge (Ctrl-D)'],
} as const satisfies Record<string, readonly [takes: string, does: string]>;

export type CommandName = keyof typeof COMMANDS;
export const COMMAND_NAMES = Object.keys(COMMANDS) as CommandName[];

/** Words that stand for nodes. */
export const NODE_WORDS = ['leader', 'follower', 'last', 'all'];

/** What other tools call these commands. */
const KNOWN_AS: { readonly [name in CommandName]?: readonly string[] } = {
  put: ['set', 'write'],
  get: ['read'],
  delete: ['del', 'rm'],
  kill: ['stop', 'crash'],
  partition: ['isolate'],
  status: ['members', 'leader'],
  wait: ['sleep'],
};

/** Nodes are still the words that were typed. */
export type Command =
  | { readonly name: 'operation'; readonly invocation: Invocation; readonly via: string | undefined }
  | { readonly name: 'kill' | 'restart' | 'pause' | 'resume' | 'add' | 'remove'; readonly nodes: readonly string[] }
  | { readonly name: 'partition'; readonly groups: readonly (readonly string[])[] }
  | { readonly name: 'clock'; readonly nodes: readonly string[]; readonly setting: ClockSetting }
  | { readonly name: 'log'; readonly node: string | undefined; readonly count: number }
  | { readonly name: 'wait'; readonly ms: number }
  | { readonly name: 'help'; readonly about: readonly CommandName[] }
  | { readonly name: 'heal' | 'status' | 'quit' };

const OPERANDS = { put: 2, get: 1, cas: 3, delete: 1 } as const;
const isOperation = (name: string): name is keyof typeof OPERANDS => Object.hasOwn(OPERANDS, name);

const LOG_ENTRIES = 20;
const DAY_MS = 86_400_000;

/** Null for a blank line or a comment. Throws InputError. */
export function parseCommand(line: string): Command | null {
  const [first, ...words] = wordsOf(line);
  if (first === undefined) return null;
  const name = nameOf(first.text);
  const command = isOperation(name) ? operationOf(name, words) : controlOf(name, words);
  if (command !== null) return command;
  const needsQuotes = name === 'put' && (words.length > OPERANDS.put || line.includes(' #'));
  const hint = needsQuotes ? '; quote a value that has spaces or begins with #' : '';
  throw new InputError(`usage: ${name} ${COMMANDS[name][0]}${hint}`.trimEnd());
}

function nameOf(typed: string): CommandName {
  const word = typed.toLowerCase().slice(0, 50);
  if (word === 'exit') return 'quit';
  if (word === '?') return 'help';
  const found = COMMAND_NAMES.find((name) => name === word);
  if (found !== undefined) return found;
  // Two swapped letters are too many edits for a word of three.
  const letters = (text: string): string => [...text].sort().join('');
  const meant =
    COMMAND_NAMES.find((name) => KNOWN_AS[name]?.includes(word) || letters(name) === letters(word)) ??
    findClosestName(word, COMMAND_NAMES);
  const hint = meant === null ? '' : ` (did you mean "${meant}"?)`;
  throw new InputError(`unknown command "${word}"${hint}; "help" lists the commands`);
}

function operationOf(f: keyof typeof OPERANDS, words: readonly Word[]): Command | null {
  const rest = words.slice(OPERANDS[f]).map(({ text }) => text.toLowerCase());
  if (words.length !== OPERANDS[f] && !(rest.length === 2 && rest[0] === 'via')) return null;
  const values = words.slice(1, OPERANDS[f]).map(({ text, isQuoted }) => (text === NIL && !isQuoted ? null : text));
  if (values.at(-1) === null) throw new InputError(`${NIL} cannot be written: use "delete", or quote it`);
  const invocation = { f, key: words[0]?.text ?? '', value: f === 'cas' ? values : (values[0] ?? null) };
  return { name: 'operation', invocation, via: rest[1] };
}

function controlOf(name: Exclude<CommandName, keyof typeof OPERANDS>, typed: readonly Word[]): Command | null {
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
    case 'partition': {
      const groups = text.split('|').map(split);
      return groups.some((group) => group.length === 0) ? null : { name, groups };
    }
    case 'clock': {
      const setting = clockSetting(words.pop() ?? '');
      return setting === null || words.length === 0 ? null : { name, nodes: words, setting };
    }
    case 'log': {
      const count = /^\d+$/.test(words.at(-1) ?? '') ? Number(words.pop()) : LOG_ENTRIES;
      return words.length > 1 || count === 0 ? null : { name, node: words[0], count };
    }
    case 'wait':
      return { name, ms: durationOf(text) };
    case 'help':
      return { name, about: words.length === 0 ? COMMAND_NAMES : words.map(nameOf) };
    case 'heal':
    case 'status':
    case 'quit':
      return words.length === 0 ? { name } : null;
  }
}

function durationOf(text: string): number {
  const ms = parseDuration(text);
  if (ms === null || ms === 0 || ms > DAY_MS) throw new InputError('give a duration from 1ms to 24h, such as 2s');
  return ms;
}

function clockSetting(word: string): ClockSetting | null {
  if (!/^[+-]?\d/.test(word)) return null;
  if (!word.endsWith('x'))
    return { offsetNs: (word.startsWith('-') ? -MS : MS) * durationOf(word.replace(/^[+-]/, '')), ratePpm: 0 };
  const speed = Number(word.slice(0, -1));
  if (!(speed >= 0.1 && speed <= 10)) throw new InputError('give a speed from 0.1x to 10x');
  return { offsetNs: 0, ratePpm: Math.round((speed - 1) * 1e6) };
}

/** The words that can replace the line's unfinished last one, and that word. */
export function completions(line: string, nodes: readonly string[], keys: readonly string[]): [string[], string] {
  const words: string[] = line.match(/"(?:[^"\\]|\\.)*"?|'[^']*'?|\S+/g) ?? [];
  const begun = line.endsWith(words.at(-1) ?? '') ? (words.pop() ?? '') : '';
  const [name = 'help', ...before] = words;
  const targets = [...nodes, ...NODE_WORDS];
  const choices = (): readonly string[] => {
    if (name === 'help') return COMMAND_NAMES;
    if (isOperation(name))
      return before.length === 0 ? keys.map(asWord) : ([['via'], targets][before.length - OPERANDS[name]] ?? []);
    return COMMAND_NAMES.some((one) => one === name && COMMANDS[one][0].includes('NODE')) ? targets : [];
  };
  const fitting = choices().filter((word) => word.startsWith(begun));
  return [fitting.map((word) => `${word} `), begun];
}
