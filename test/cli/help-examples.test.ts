/** Takes the examples from the printed help of every command, and parses them without running them. */

import { expect, it } from 'vitest';
import { buildProgram, listCommands } from '../../cli/main.ts';
import { saveProcessState } from '../process-state.ts';
import { ordealInProcess } from './in-process.ts';

const COMMANDS_WITHOUT_EXAMPLES = /^ordeal (init|show|report|export|import|doctor|bugs|maelstrom|corpus( \w+)?)$/;
/** Unquoted characters that cannot end a word or start a command, and double-quoted text. */
const SHELL_WORD = /^(?:[\w./:,=~*-]|"[\w $]*")+$/;

/** Returns the commands under "Examples:", with comments removed and continuation lines joined. */
function findExamples(help: string): string[] {
  const block = /(?<=^Examples:\n)(?:.+\n)+/m.exec(help)?.[0] ?? '';
  return block
    .replace(/^ *#.*\n/gm, '')
    .replaceAll('\\\n', '')
    .split('\n')
    .filter(Boolean);
}

/**
 * Returns the arguments that a shell would pass to `ordeal`, without expanding variables or globs. Throws for any
 * syntax but words, pipes and a final input redirection, and so for placeholders such as `<file>`.
 */
function splitArguments(line: string): string[] {
  const pipeline = line.replace(/ < [\w.]+$/, '').split(' | ');
  const stages = pipeline.map((stage): string[] => stage.match(/(?:"[^"]*"|\S)+/g) ?? []);
  for (const word of stages.flat()) if (!SHELL_WORD.test(word)) throw new Error(`a shell may misread ${word}`);
  const words = stages.find((stage) => stage.includes('ordeal'));
  if (words === undefined) throw new Error('not a call of ordeal');
  return words.slice(words.indexOf('ordeal') + 1).map((word) => word.replaceAll('"', ''));
}

/** Parses a line with the real parser, in which every action is a stub. Returns whether it reached an action. */
async function parseExample(line: string): Promise<boolean> {
  const args = splitArguments(line);
  const program = await buildProgram(args, () => {});
  let hasReachedAction = false;
  for (const [, command] of listCommands(program, 'ordeal')) {
    command.configureOutput({ writeErr() {} });
    if (command.commands.length > 0) continue;
    command.action(() => {
      hasReachedAction = true;
    });
  }
  const restore = saveProcessState();
  await program.parseAsync(args, { from: 'user' }).finally(restore);
  return hasReachedAction;
}

const names = listCommands(await buildProgram([], () => {}), 'ordeal').map(([name]) => name);

it.each(names)('every example in %s --help can be pasted', async (name) => {
  const { out } = await ordealInProcess('.', ...name.split(' ').slice(1), '--help');
  const examples = findExamples(out);
  if (!COMMANDS_WITHOUT_EXAMPLES.test(name)) expect(examples).not.toEqual([]);
  for (const example of examples) await expect(parseExample(example), example).resolves.toBe(true);
});

it.each([
  ['ordeal hunt --world simulator real servers', 'too many arguments'],
  ['ordeal hunt --flood', 'unknown option'],
  ['ordeal hunt --budget soon', 'not a duration'],
  ['ordeal check <file>', 'a shell may misread'],
  ['ORDEAL_TOKEN=… ordeal serve', 'a shell may misread'],
  ['an explanation', 'not a call of ordeal'],
])('the mistaken example "%s" would be caught', async (line, message) => {
  await expect(parseExample(line)).rejects.toThrow(message);
});
