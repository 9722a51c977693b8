/** Names and one-line summaries of a trial's building blocks, for forms, help texts and documents. */

import { BUILT_IN_FAULTS } from '../../nemesis/registry.ts';
import { DEFAULT_SYSTEM, SYSTEMS } from '../../systems/registry.ts';
import type { PlantedBug, SelfTest } from '../../systems/running-system.ts';
import { WORLD_KINDS, type WorldKind } from '../../world/traits.ts';
import { BUILT_IN } from './definitions.ts';
import { faultsFor, workloadsFor } from './fitting.ts';
import { kindsOf } from './system-faults.ts';

export interface Choice {
  readonly name: string;
  readonly summary: string;
}

export interface TrialChoices {
  readonly worlds: readonly WorldKind[];
  readonly workloads: readonly Choice[];
  readonly faults: readonly Choice[];
  readonly bugs: readonly Choice[];
}

export const systemChoices = (): readonly Choice[] => [...SYSTEMS].map(([name, { summary }]) => ({ name, summary }));

/** Lists the systems that can run without extra options, such as the path of a user's program. */
export const readySystems = ({ systems } = BUILT_IN): readonly string[] =>
  [...systems].flatMap(([name, { options }]) => (options.safeParse({}).success ? name : []));

/** What a system declares for testing Ordeal's own checks. An unknown system offers nothing. */
export function offersOf(system = DEFAULT_SYSTEM): Partial<SelfTest> {
  return SYSTEMS.get(system)?.selfTest ?? {};
}

export const plantedBugs = (system?: string): readonly PlantedBug[] => offersOf(system).bugs?.all ?? [];

/** All choices, or only those that the named system supports. */
export function trialChoices(name?: string, definitions = BUILT_IN): TrialChoices {
  const workloads = [...definitions.workloads].map(([name, { summary }]) => ({ name, summary }));
  const faults = [...BUILT_IN_FAULTS.values()].map(choice);
  const bugs = plantedBugs(definitions.systems.has(name ?? '') ? name : undefined).map(({ name, what }) => ({
    name,
    summary: what,
  }));
  const system = name === undefined ? undefined : definitions.systems.get(name);
  if (system === undefined) return { worlds: WORLD_KINDS, workloads, faults, bugs };
  const fittingWorkloads = workloadsFor(system, definitions);
  const fittingFaults = faultsFor(system);
  return {
    worlds: WORLD_KINDS.filter((world) => system.worlds[world] !== undefined),
    workloads: workloads.filter((one) => fittingWorkloads.includes(one.name)),
    faults: kindsOf(system, 'processes')
      .map(choice)
      .filter((one) => fittingFaults.includes(one.name)),
    bugs,
  };
}

const choice = ({ name, summary }: Choice): Choice => ({ name, summary });
