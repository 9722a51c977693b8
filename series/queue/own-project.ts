/** What a worker may run: the files and option texts that its own configuration and flags name. A job only chooses among them. */

import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import {
  completed,
  loadTarget,
  openProject,
  type Project,
  type ProjectFlags,
  respelled,
  specFieldsOf,
  type Target,
  targetsOf,
} from '../../trial/project/project.ts';
import type { Definitions } from '../../trial/spec/definitions.ts';
import { optionChoices } from '../../trial/spec/option-choices.ts';
import type { SpecInput } from '../../trial/spec/schema.ts';

export interface OwnProject extends Project {
  readonly targets: readonly Target[];
  readonly definitions: Definitions;
}

export async function loadOwnProject(flags: ProjectFlags): Promise<OwnProject> {
  const project = openProject(flags.config);
  const targets = [completed(respelled(flags, '.'), project.config), ...targetsOf(project.config)];
  return { ...project, targets, definitions: await loadTarget(...targets) };
}

/** An option that takes any text may name a program or a server. Throws unless the project uses that text itself. */
export function checkOptionTexts(
  { system = DEFAULT_SYSTEM, options = {} }: Pick<SpecInput, 'system' | 'options'>,
  { targets, definitions }: OwnProject,
): void {
  for (const { name, usual, isText } of optionChoices({ system, definitions })) {
    const allowed = [undefined, usual, ...targets.map((target) => specFieldsOf(target).options?.[name])];
    if (isText && !allowed.includes(options[name]))
      throw new Error(
        `the option ${name} has a text that the worker's project does not use: give the worker the same --set`,
      );
  }
}
