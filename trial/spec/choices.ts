/** Names and one-line summaries of a trial's building blocks, for forms, help texts and documents. */

import { BUILT_IN_FAULTS } from '../../nemesis/registry.ts';
import { DEFAULT_SYSTEM, SYSTEMS } from '../../systems/registry.ts';
import type { PlantedBug, SelfTest } from '../../systems/running-system.ts';
import { WORLD_NAMES, type WorldName } from '../../world/name.ts';
import { BUILT_IN_DEFINITIONS } from './definitions.ts';
import { listSupportedFaults, listSupportedWorkloads } from './supported.ts';
import { listFaultKinds } from './system-faults.ts';

export interface NamedChoice {
  readonly name: string;
  readonly summary: string;
}

export interface TrialChoices {
  readonly worlds: readonly WorldName[];
  readonly workloads: readonly NamedChoice[];
  readonly faults: readonly NamedChoice[];
  readonly bugs: readonly NamedChoice[];
}

export const listSystemChoices = (): readonly NamedChoice[] =>
  [...SYSTEMS].map(([name, { summary }]) => ({ name, summary }));

/** Lists the systems that can run without extra options, such as the path of a user's program. */
export const listReadySystems = ({ systems } = BUILT_IN_DEFINITIONS): readonly string[] =>
  [...systems].flatMap(([name, { options }]) => (options.safeParse({}).success ? name : []));

/** What a system declares for testing Ordeal's own checks. An unknown system offers nothing. */
export function selfTestOf(system = DEFAULT_SYSTEM): Partial<SelfTest> {
  return SYSTEMS.get(system)?.selfTest ?? {};
}

export const plantedBugs = (system?: string): readonly PlantedBug[] => selfTestOf(system).bugs?.all ?? [];

/** All choices, or only those that the named system supports. */
export function listTrialChoices(name?: string, definitions = BUILT_IN_DEFINITIONS): TrialChoices {
  const workloads = [...definitions.workloads].map(([name, { summary }]) => ({ name, summary }));
  const faults = [...BUILT_IN_FAULTS.values()].map(toChoice);
  const bugs = plantedBugs(definitions.systems.has(name ?? '') ? name : undefined).map(({ name, what }) => ({
    name,
    summary: what,
  }));
  const system = name === undefined ? undefined : definitions.systems.get(name);
  if (system === undefined) return { worlds: WORLD_NAMES, workloads, faults, bugs };
  const supportedWorkloads = listSupportedWorkloads(system, definitions);
  const supportedFaults = listSupportedFaults(system);
  return {
    worlds: WORLD_NAMES.filter((world) => system.worlds[world] !== undefined),
    workloads: workloads.filter((entry) => supportedWorkloads.includes(entry.name)),
    faults: listFaultKinds(system, 'processes')
      .map(toChoice)
      .filter((entry) => supportedFaults.includes(entry.name)),
    bugs,
  };
}

const toChoice = ({ name, summary }: NamedChoice): NamedChoice => ({ name, summary });
