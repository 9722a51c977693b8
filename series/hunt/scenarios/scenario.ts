/**
 * A scenario is a named way to draw the trials of a hunt. table.ts lists them all. A seed draws one value from each
 * list, so a value that is listed twice is twice as likely. Names that end in `Ppm` are parts per million.
 */

import type { SitePhase } from '../../../history/crash-sites.ts';
import { listBasicStrikes } from '../../../nemesis/faults/chase/foreign.ts';
import type { FaultPredicate } from '../../../nemesis/lookup.ts';
import { crashesAbruptly, delaysAnyLink, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { namedSystem } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { Hunt } from '../hunt.ts';
import type { Learned } from '../search/learned.ts';
import type { Aim } from './aims.ts';

export interface Scenario {
  /** As for `--scenario`. */
  readonly name: string;
  /** Further names that select it, mostly those of its variants. */
  readonly aliases?: readonly string[];
  readonly happens: string;
  /** The kinds of bug that it is for. */
  readonly finds: string;
  /** Explains why it may not suit a hunt. */
  readonly needs?: string;
  readonly aims?: readonly Aim[];
  /** Makes it a standard scenario, which a hunt on processes runs first. This is its name in the results. */
  readonly standardName?: string;
  /** For a series of crashes of simulated servers: the sites that it tries. */
  readonly triesSites?: SitePhase;
  /** Default: always. */
  suits?(hunt: Hunt): boolean;
  draw(turn: ScenarioTurn): CompleteSpec;
}

/** One seed's turn at its scenario. */
export interface ScenarioTurn {
  readonly hunt: Hunt;
  readonly seed: number;
  readonly scenario: Scenario;
  /** Counts the scenario's turns, so that successive ones can take its variants in order. */
  readonly number: number;
  /** Counts the turns that take the hunt's workloads in order. Null for one that takes the first workload. */
  readonly workloadNumber: number | null;
  readonly learned: Learned;
}

/** The variant of this turn. */
export const takeVariant = <T>({ number }: ScenarioTurn, variants: readonly T[]): T =>
  variants[number % variants.length] as T;

export const hasPeers = ({ plan }: Hunt): boolean => plan.sizes[0] !== 1;

/** Whether the hunt has such a fault. A custom fault has no traits, even if it has the name of a built-in one. */
export function allows({ target, plan }: Hunt, does: FaultPredicate): boolean {
  const { ownFaults = {} } = namedSystem(target);
  return plan.faults.some((name) => !(name.replace(/:.*/, '') in ownFaults) && does(name));
}

export const hasFaults = ({ plan }: Hunt): boolean => plan.faults.length > 0;

/** Whether a trial may have no fault but network delays. A user who names the faults expects them in every trial. */
export const allowsDelaysOnly = (hunt: Hunt): boolean =>
  hunt.target.faults === undefined || !hasFaults(hunt) || hunt.plan.faults.some(delaysAnyLink);

/** A `--time` leaves no room to wait for rare crash sites. */
export const mayWaitForSites = (hunt: Hunt): boolean => allows(hunt, crashesAbruptly) && hunt.plan.timeMs === null;

/** The chase attacks each new leader in turn. Most scenarios of hosted nodes need it. */
export const allowsChase = (hunt: Hunt): boolean =>
  hunt.kind === 'hosted'
    ? hunt.plan.faults.some(strikesRepeatedly)
    : hasPeers(hunt) && listBasicStrikes(hunt.plan.faults).length > 0;
