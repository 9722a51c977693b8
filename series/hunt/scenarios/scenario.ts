/**
 * A scenario is a name, a load and a generator of faults. Hunts on real processes, of simulated servers and of
 * Maelstrom programs each have a table of them, which consecutive seeds take in rotation. A seed draws one value from
 * each list, so a value that is listed twice is twice as likely. Names that end in `Ppm` are parts per million.
 */

import type { ProcessPlan } from '../processes/plan.ts';
import type { HuntTarget } from '../target.ts';
import type { Aim } from './aims.ts';
import type { FaultGenerator } from './generator.ts';
import type { LoadChoices } from './load.ts';

export interface ScenarioLoad extends LoadChoices {
  /** A short timeout frees the clients of a lost node. A long one lets them see its late answers. */
  readonly timeoutsMs: readonly number[];
}

/** What results and the manual say of a scenario. */
export interface ScenarioInfo {
  /** As for `--scenario`. */
  readonly name: string;
  readonly happens: string;
  /** The kinds of bug that it is for. */
  readonly finds: string;
  /** Explains why it may not suit a hunt. */
  readonly needs?: string;
  readonly aims?: readonly Aim[];
}

export interface Scenario<Load extends ScenarioLoad = ScenarioLoad> extends ScenarioInfo {
  /** Its trials may take many times as long as others, so a hunt of simulated servers puts them off. */
  readonly isCostly?: true;
  /** Whether a hunt can have it. Default: always. */
  readonly suits?: (plan: ProcessPlan, target?: HuntTarget) => boolean;
  readonly load: Load;
  readonly faults: FaultGenerator;
}

export const hasPeers = ({ sizes }: ProcessPlan): boolean => sizes[0] !== 1;

export interface ScenarioTurn<Chosen = Scenario> {
  readonly scenario: Chosen;
  /** The seed whose turn it is. A trial of simulated servers may take that of an earlier seed again. */
  readonly turnSeed: number;
  /** The number of lower seeds that have pairs of faults. */
  readonly pairTurn: number;
}

/**
 * `only` is the name that the user gave, and a seed that has that scenario anyway stays as it is. `reserved` names
 * seeds that do not count as having pairs. They must repeat after `period` seeds.
 */
export function chooseScenario<Chosen extends Scenario>(
  seed: number,
  rotation: readonly Chosen[],
  only?: string,
  reserved?: { readonly period: number; has(seed: number): boolean },
): ScenarioTurn<Chosen> {
  const scenarioOf = (anySeed: number) => rotation[anySeed % rotation.length] as Chosen;
  const named = rotation.find(({ name }) => name === only);
  if (named && named.name !== scenarioOf(seed).name) return { scenario: named, turnSeed: seed, pairTurn: seed };
  const period = rotation.length * (reserved?.period ?? 1);
  const slots = Array.from({ length: period }, (_, slot) => slot);
  const withPairs = slots.filter((slot) => scenarioOf(slot).faults.traits.hasPairs && !reserved?.has(slot));
  const pairTurn =
    Math.floor(seed / period) * withPairs.length + withPairs.filter((slot) => slot < seed % period).length;
  return { scenario: scenarioOf(seed), turnSeed: seed, pairTurn };
}
