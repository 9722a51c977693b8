/** The help of `ordeal run`: its flags in groups, and the systems, options, faults and workloads that they accept. */

import { parseArgs } from 'node:util';
import type { Command } from 'commander';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { pluralize } from '../../runtime/text.ts';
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
const FLAG_GROUPS = {
  'Common options:': 'system node set workload faults time nodes seed world',
  'Clients:': 'clients rate keys ops-per-key op-timeout no-readers no-bursts no-deletes no-large-values',
  'Nodes and faults:': 'spares date start-time fault-time recovery-time network',
  'Judging:': 'expect hold-time model fail-fast no-invariants',
  'Where the settings come from:': 'config spec spec-of',
  [BUILT_IN_ONLY]: 'bug reads',
  'Output:': 'store json verbose quiet help',
};

/** Help is about the system that `run` would test. Its file is loaded only if this command's help is asked for. */
export async function addRunHelp(command: Command, argv: readonly string[]): Promise<Command> {
  groupOptions(command, FLAG_GROUPS);
  const stringOption = { type: 'string' } as const;
  const options = {
    system: stringOption,
    node: stringOption,
    config: stringOption,
    help: { type: 'boolean', short: 'h' },
  } as const;
  const { values } = parseArgs({ args: [...argv], options, strict: false });
  const isHelpRequested = argv[0] === 'run' ? values.help === true : argv[0] === 'help' && argv[1] === 'run';
  if (!isHelpRequested) return command.addHelpText('after', formatOverview);
  const [system, node, config] = [values.system, values.node, values.config].map((value) =>
    typeof value === 'string' ? value : undefined,
  );
  try {
    const project = (system ?? node) === undefined ? openProject(config) : null;
    const target = project?.config ?? normalizeFileNames(withoutUndefined({ system, node }), '.');
    if (target.system === undefined) return command.addHelpText('after', formatOverview);
    const definitions = await loadTarget({ system: target.system, node: target.node });
    const lists =
      formatSystemChoices(target.system, definitions) + describeDefaultTrial(specFieldsOf({ ...target, definitions }));
    for (const option of command.options)
      if (option.helpGroupHeading === BUILT_IN_ONLY) option.hideHelp(target.system !== DEFAULT_SYSTEM);
    if (project === null) return command.addHelpText('after', lists);
    const tested = escapeToOneLine(`This project tests ${target.node ?? target.system}.`);
    return command.addHelpText(
      'after',
      `\n${tested}\n${lists}\n${formatChoices('Built-in systems', listSystemChoices())}`,
    );
  } catch (error) {
    return command.addHelpText('after', `\n${escapeToOneLine(messageOf(error))}`);
  }
}

/** Empty if the trial needs more than the system's file, such as a flag or a workload of its own. */
function describeDefaultTrial(fields: object): string {
  try {
    const { nodes, workload, faults } = parseSpec({ ...fields, seed: 1 });
    return `\n\nIts default trial: ${pluralize(nodes, 'node')}; workload ${workload}; ${faults.join(', ') || 'no faults'}.`;
  } catch (error) {
    if (error instanceof InputError) return '';
    throw error;
  }
}

function formatOverview(): string {
  const { faults, workloads } = listTrialChoices();
  const joinNames = (choices: readonly NamedChoice[]): string => choices.map(({ name }) => name).join(', ');
  return `${formatChoices('Systems', listSystemChoices())}

Faults:
  ${joinNames(faults)}

Workloads:
  ${joinNames(workloads)}

\`ordeal run --system NAME --help\` lists a system's own options, and explains its faults and the workloads.`;
}

/** Throws InputError if the system is unknown. */
function formatSystemChoices(name: string, definitions: Definitions): string {
  const system = namedSystem({ system: name, definitions });
  const { faults, workloads } = listTrialChoices(name, definitions);
  const options = listOptionChoices({ system: name, definitions }).map(({ name: option, usual, values, isText }) => ({
    name: option,
    summary: `${values?.join(', ') ?? (isText ? 'a text' : 'a number')}${(usual ?? '') === '' || isText ? '' : ` (default: ${usual})`}`,
  }));
  const targetedFaults = faults
    .map((fault) => ({ name: fault.name, summary: listRoleFaultNames(system, fault.name).join(', ') }))
    .filter(({ summary }) => summary !== '');
  return [
    formatChoices(`Options of ${name} (--set NAME=VALUE)`, options) ||
      `\n${escapeToOneLine(name)} has no options for --set.`,
    formatChoices(`Faults for ${name}`, faults),
    formatChoices(`Faults that aim at ${system.roles === undefined ? 'the clients' : 'a role'}`, targetedFaults),
    formatChoices(`Workloads for ${name}`, workloads),
    system.operations === undefined ? '  If the client lacks methods that a workload needs, the trial lists them.' : '',
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function formatChoices(title: string, choices: readonly NamedChoice[]): string {
  const width = Math.max(...choices.map(({ name }) => name.length)) + 2;
  const rows = choices.map(({ name, summary }) => `\n  ${escapeToOneLine(name.padEnd(width) + summary)}`);
  return rows.length === 0 ? '' : `\n${escapeToOneLine(title)}:${rows.join('')}`;
}
