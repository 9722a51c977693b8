/** The scenarios of each kind of hunt by name, for `--scenario` and the manual. */

import { describeUnknownName, InputError } from '../../trial/input-error.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { HOSTED_SCENARIOS, listHostedScenarios } from './hosted/scenarios.ts';
import type { Hunt } from './hunt.ts';
import { PROCESS_ROTATION } from './processes/scenarios.ts';
import { listProcessScenarios } from './processes/seed-spec.ts';
import { buildStandardTrial, STANDARD_CATALOGUE } from './processes/standard/seeds.ts';
import { CHASED_SCENARIOS, UNCHASED_ROTATION } from './programs/scenarios.ts';
import { listProgramRotation } from './programs/seed-spec.ts';
import { listHostedFaults } from './scenario-spec.ts';
import type { ScenarioInfo } from './scenarios/scenario.ts';
import { CLUSTER_ROTATION, OPENING, SINGLE_NODE_ROTATION } from './servers/scenarios.ts';
import { listServerScenarios } from './servers/seed-spec.ts';
import type { HuntTarget } from './target.ts';

const distinct = <T>(...lists: readonly (readonly T[])[]): T[] => [...new Set(lists.flat())];
/** A rotation begins with the scenario of seed 0. */
const fromSeedOne = <T>([first, ...rest]: readonly T[]): T[] => (first === undefined ? [] : [...rest, first]);

export const CATALOGUE: Readonly<Record<Hunt['kind'], readonly ScenarioInfo[]>> = {
  processes: distinct<ScenarioInfo>(STANDARD_CATALOGUE, fromSeedOne(PROCESS_ROTATION)),
  servers: distinct(OPENING, CLUSTER_ROTATION, SINGLE_NODE_ROTATION),
  programs: distinct(CHASED_SCENARIOS, UNCHASED_ROTATION),
  hosted: HOSTED_SCENARIOS,
};

function listSuitable(hunt: Hunt): readonly ScenarioInfo[] {
  const { target } = hunt;
  switch (hunt.kind) {
    case 'hosted':
      return listHostedScenarios(target.faults ?? listHostedFaults(target), namedSystem(target).selfTest !== undefined);
    case 'programs':
      return listProgramRotation(target, hunt.plan);
    case 'servers':
      return listServerScenarios(hunt);
    case 'processes':
      return [
        ...STANDARD_CATALOGUE.filter(
          ({ name }) => buildStandardTrial(0, { ...hunt, scenario: name })?.spec.scenario === name,
        ),
        ...listProcessScenarios(hunt),
      ];
  }
}

/** The scenarios that suit the system, its size and the hunt's faults. */
export function listScenarioNames(hunt: Hunt): string[] {
  const suitable = listSuitable({ ...hunt, scenario: undefined }).map(({ name }) => name);
  return CATALOGUE[hunt.kind].map(({ name }) => name).filter((name) => suitable.includes(name));
}

export const hasScenario = (kind: Hunt['kind'], wanted: string): boolean =>
  CATALOGUE[kind].some(({ name }) => name === wanted);

export function simulatedKindOf(target: HuntTarget): Hunt['kind'] {
  const { runsServers, runsPrograms } = namedSystem(target);
  return runsServers ? 'servers' : runsPrograms ? 'programs' : 'hosted';
}

/** Throws InputError unless one of these kinds of hunt has the scenario. */
export function requireKnownScenario(wanted: string, kinds: readonly Hunt['kind'][]): void {
  const names = distinct(kinds.flatMap((kind) => CATALOGUE[kind].map(({ name }) => name)));
  if (!names.includes(wanted)) throw new InputError(`--scenario: ${describeUnknownName('scenario', wanted, names)}`);
}
