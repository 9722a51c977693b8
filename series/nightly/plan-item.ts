/**
 * The four kinds of item in the plan of a nightly run. Items are hashed as JSON to identify the plan, so a change to
 * their fields changes that hash.
 */

import type { NightlyItemKind } from '../../history/store/nightly-run.ts';
import type { CanaryConfig } from '../../trial/project/config.ts';
import type { SpecNames, WithDefinitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { storeKeyOf } from '../../trial/spec/store-key.ts';
import type { WorldName } from '../../world/name.ts';
import type { CorpusEntry, UnloadableEntry } from '../corpus/corpus.ts';
import type { HuntTarget } from '../hunt/target.ts';
import type { TryRange } from '../repro/certainty.ts';

/** One planned item. `estimateMs` is the time budgeted for it; after `limitMs` it is considered hung and is stopped. */
export type PlanItem = CorpusItem | CanaryItem | TrialItem | HuntItem;

interface PlanItemBase {
  readonly id: string;
  readonly kind: NightlyItemKind;
  readonly system: string;
  /** A hash of what the item tests, without its seed. */
  readonly check: string;
  readonly title: string;
  readonly seed: number | null;
  readonly estimateMs: number;
  readonly limitMs: number;
}

/** A regression test from the corpus of past failures. */
export interface CorpusItem extends PlanItemBase {
  readonly kind: 'corpus';
  readonly directory: string;
  readonly entry: string;
  /** Its place in the whole corpus, which decides its shard. */
  readonly position: number;
  readonly regression: CorpusEntry | (UnloadableEntry & { readonly spec: SpecNames });
  /** Set if only these tries run on this date. */
  readonly part?: TryRange;
}

export interface Regression {
  readonly directory: string;
  readonly entry: CorpusEntry | UnloadableEntry;
}

/** A known bug that must be caught within `tries` seeds, to show that the checkers work. */
export interface CanaryItem extends PlanItemBase {
  readonly kind: 'canary';
  readonly canary: CanaryConfig & { readonly world: WorldName };
  readonly hunted: HuntTarget;
  readonly seed: number;
  readonly tries: number;
}

/** One seed of one cell of a test matrix. */
export interface TrialItem extends PlanItemBase {
  readonly kind: 'trial';
  readonly seed: number;
  readonly spec: CompleteSpec;
  /** The id of its combination. */
  readonly cell: string;
  /** Its place in the order of work; see budget.ts. */
  readonly priority: 'required' | 'core' | 'optional';
  /** Set if it is shorter than the system's default, so that more combinations fit. */
  readonly isShortened?: true;
  /** It repeats a combination to fill the budget, so leaving it out is no gap. */
  readonly isSpare: boolean;
}

/** A search through random trials, from `seed` on, in the time that remains. */
export interface HuntItem extends PlanItemBase {
  readonly kind: 'hunt';
  readonly seed: number;
  readonly bugs: readonly string[];
  readonly hunted: HuntTarget;
  readonly world: WorldName;
  /** Hunts in the simulator and on processes. Set for programs and servers, unless `hunt.world` is given. */
  readonly mayUseBothWorlds?: true;
  /** It would have used both, with a larger budget. */
  readonly isTooShortToSimulate?: true;
  /** The length of each trial; null for the hunt's default. */
  readonly timeMs: number | null;
  /** The part of the budget that optional trials must leave to it. */
  readonly share: number;
  /** The time for its planning and one seed. */
  readonly leastMs: number;
  /** The hunt ends after this many new failures. */
  readonly finds: number;
  /**
   * The faults that the configuration names for the hunt, which must take effect. Faults inherited from the matrices
   * need not, because matrix trials cover them.
   */
  readonly asked?: readonly string[] | undefined;
}

export const itemTargetOf = (item: PlanItem): SpecNames =>
  'spec' in item ? item.spec : 'hunted' in item ? item.hunted : item.regression.spec;

/** Only trials and hunts have one: a canary may test another system, and a regression's system may not load. */
export const storeKeyOfItem = (item: PlanItem, { definitions }: WithDefinitions): string | undefined =>
  item.kind === 'trial' || item.kind === 'hunt'
    ? storeKeyOf({ ...itemTargetOf(item), system: item.system, definitions })
    : undefined;
