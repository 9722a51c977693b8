/** The help of `ordeal run`: its flags in groups, and the lists of what they can name. */

import { parseArgs } from 'node:util';
import type { Command } from 'commander';
import { pluralize } from '../../reports/wording.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { InputError } from '../../trial/input-error.ts';
import {
  loadTarget,
  normalizeFileNames,
  openProject,
  specFieldsOf,
  withoutUndefined,
} from '../../trial/project/project.ts';
import { listSystemChoices, listTrialChoices, type NamedChoice } from '../../trial/spec/choices.ts';
import { type Definitions, namedSystem } from '../../trial/spec/definitions.ts';
import { listOptionChoices } from '../../trial/spec/option-choices.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { listRoleFaultNames } from '../../trial/spec/system-faults.ts';
import { groupOptions } from '../flags/groups.ts';

const BUILT_IN_ONLY = `Only for the built-in cluster (${DEFAULT_SYSTEM}):`;
const GROUPS = {
  'Common options:': 'system node set workload faults time nodes seed world',
  'Clients:': 'clients rate keys ops-per-key op-timeout no-readers no-bursts no-deletes',
  'Nodes and faults:': 'spares start-time fault-time recovery-time network',
  'Judging:': 'expect hold-time model fail-fast no-invariants',
  'Where the settings come from:': 'config spec spec-of',
  [BUILT_IN_ONLY]: 'bug reads',
  'Output:': 'store json quiet help',
};

/** Help is about the system that `run` would test. Its file is loaded only if this command's help is asked for. */
export async function withRunHelp(command: Command, argv: readonly string[]): Promise<Command> {
  groupOptions(command, GROUPS);
  const text = { type: 'string' } as const;
  const options = { system: text, node: text, config: text, help: { type: 'boolean', short: 'h' } } as const;
  const { values } = parseArgs({ args: [...argv], options, strict: false });
  const isAsked = argv[0] === 'run' ? values.help === true : argv[0] === 'help' && argv[1] === 'run';
  if (!isAsked) return command.addHelpText('after', overview);
  const [system, node, config] = [values.system, values.node, values.config].map((value) =>
    typeof value === 'string' ? value : undefined,
  );
  try {
    const project = (system ?? node) === undefined ? openProject(config) : null;
    const named = project?.config ?? normalizeFileNames(withoutUndefined({ system, node }), '.');
    if (named.system === undefined) return command.addHelpText('after', overview);
    const definitions = await loadTarget({ system: named.system, node: named.node });
    const lists = listsFor(named.system, definitions) + defaultsOf(specFieldsOf({ ...named, definitions }));
    for (const option of command.options)
      if (option.helpGroupHeading === BUILT_IN_ONLY) option.hideHelp(named.system !== DEFAULT_SYSTEM);
    if (project === null) return command.addHelpText('after', lists);
    const tested = escapeToOneLine(`This project tests ${named.node ?? named.system}.`);
    return command.addHelpText('after', `\n${tested}\n${lists}\n${list('Built-in systems', listSystemChoices())}`);
  } catch (error) {
    return command.addHelpText('after', `\n${escapeToOneLine(messageOf(error))}`);
  }
}

/** Empty if the trial needs more than the system's file, such as a flag or a workload of its own. */
function defaultsOf(fields: object): string {
  try {
    const { nodes, workload, faults } = parseSpec({ ...fields, seed: 1 });
    return `\n\nIts default trial: ${pluralize(nodes, 'node')}; workload ${workload}; ${faults.join(', ') || 'no faults'}.`;
  } catch (error) {
    if (error instanceof InputError) return '';
    throw error;
  }
}

function overview(): string {
  const { faults, workloads } = listTrialChoices();
  const names = (choices: readonly NamedChoice[]): string => choices.map(({ name }) => name).join(', ');
  return `${list('Systems', listSystemChoices())}

Faults:
  ${names(faults)}

Workloads:
  ${names(workloads)}

\`ordeal run --system NAME --help\` lists a system's own options, and explains its faults and the workloads.`;
}

/** Throws InputError if the system is unknown. */
function listsFor(name: string, definitions: Definitions): string {
  const system = namedSystem({ system: name, definitions });
  const { faults, workloads } = listTrialChoices(name, definitions);
  const options = listOptionChoices({ system: name, definitions }).map(({ name: option, usual, values, isText }) => ({
    name: option,
    summary: `${values?.join(', ') ?? (isText ? 'a text' : 'a number')}${(usual ?? '') === '' || isText ? '' : ` (default: ${usual})`}`,
  }));
  const aimed = faults
    .map((one) => ({ name: one.name, summary: listRoleFaultNames(system, one.name).join(', ') }))
    .filter(({ summary }) => summary !== '');
  return [
    list(`Options of ${name} (--set NAME=VALUE)`, options) || `\n${escapeToOneLine(name)} has no options for --set.`,
    list(`Faults for ${name}`, faults),
    list(`Faults that aim at ${system.roles === undefined ? 'the clients' : 'a role'}`, aimed),
    list(`Workloads for ${name}`, workloads),
    system.operations === undefined ? '  If the client lacks methods that a workload needs, the trial lists them.' : '',
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function list(title: string, choices: readonly NamedChoice[]): string {
  const width = Math.max(...choices.map(({ name }) => name.length)) + 2;
  const rows = choices.map(({ name, summary }) => `\n  ${escapeToOneLine(name.padEnd(width) + summary)}`);
  return rows.length === 0 ? '' : `\n${escapeToOneLine(title)}:${rows.join('')}`;
}
