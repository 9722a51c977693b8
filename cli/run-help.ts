/** The lists in the help of `ordeal run`. */

import { parseArgs } from 'node:util';
import { messageOf } from '../runtime/user-answers.ts';
import { oneLine } from '../runtime/visible.ts';
import { loadTarget, respelled } from '../trial/project/project.ts';
import { type Choice, systemChoices, trialChoices } from '../trial/spec/choices.ts';
import { BUILT_IN, type Definitions } from '../trial/spec/definitions.ts';
import { optionChoices } from '../trial/spec/option-choices.ts';
import { aimedNames } from '../trial/spec/system-faults.ts';

/** Lists systems, faults and workloads; with `--system`, its options and what it supports. A file is loaded only if help is asked for. */
export async function choicesText(argv: readonly string[]): Promise<() => string> {
  const options = { system: { type: 'string' }, help: { type: 'boolean', short: 'h' } } as const;
  const { system, help } = parseArgs({ args: [...argv], options, strict: false }).values;
  if (help !== true || typeof system !== 'string') return () => listsFor('', BUILT_IN);
  try {
    const target = respelled({ system }, '.');
    const definitions = await loadTarget(target);
    return () => listsFor(target.system, definitions);
  } catch (error) {
    return () => `\n${oneLine(messageOf(error))}\n`;
  }
}

function listsFor(name: string, definitions: Definitions): string {
  const system = definitions.systems.get(name);
  const { faults, workloads } = trialChoices(name, definitions);
  const options = optionChoices({ system: name, definitions }).map(({ name: option, usual, values, isText }) => ({
    name: option,
    summary: `${values?.join(', ') ?? (isText ? 'a text' : 'a number')}${(usual ?? '') === '' || isText ? '' : ` (default: ${usual})`}`,
  }));
  const width = Math.max(...[...faults, ...workloads, ...options].map((one) => one.name.length)) + 2;
  const list = (title: string, choices: readonly Choice[]): string =>
    choices.length === 0
      ? ''
      : `\n${title}:\n${choices.map((one) => `  ${one.name.padEnd(width)}${oneLine(one.summary)}\n`).join('')}`;
  if (system === undefined) {
    const title = 'Systems (ordeal run --system NAME --help lists its options, and only what it supports)';
    return list(title, systemChoices()) + list('Faults', faults) + list('Workloads', workloads);
  }
  const aimed = faults.map((one) => ({ name: one.name, summary: aimedNames(system, one.name).join(', ') }));
  return [
    list(`Options for ${name} (--set)`, options),
    list(`Faults for ${name}`, faults),
    list(
      'Faults that aim at a role',
      aimed.filter(({ summary }) => summary !== ''),
    ),
    list(`Workloads for ${name}`, workloads),
  ].join('');
}
