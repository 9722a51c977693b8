/** What a generator of faults knows and returns, and the ways to combine generators. */

import type { Fault } from '../../../nemesis/fault.ts';
import { namedDraws } from '../../../runtime/draw.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { WorldName } from '../../../world/name.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import type { Learned } from '../servers/learned.ts';
import type { HuntTarget } from '../target.ts';

const CHOICES = ['workload', 'isFirstWorkload', 'size', 'isFirstSize', 'hasDelays', 'delay', 'timeout'] as const;

export const createScenarioDraw = (seed: number) => namedDraws(seed, 'hunt.scenario', CHOICES);

export interface PlannedHunt {
  readonly target: HuntTarget;
  readonly plan: ProcessPlan;
  readonly bugs: readonly string[];
  readonly world: WorldName;
  /** The only scenario to draw, if the user named one. */
  readonly scenario?: string | undefined;
  /** The nodes' election timeout. If set, it replaces the system's failover time, and sets the pace of pairs. */
  readonly electionMs?: number;
}

/** The facts about the system on which the timing of faults may depend. */
export interface FailoverInfo {
  /** How long the system takes to fail over, as measured, stated or guessed. */
  readonly failoverMs: number;
  readonly isStated: boolean;
}

export interface FaultContext extends PlannedHunt {
  readonly seed: number;
  /** See `ScenarioTurn`. */
  readonly turnSeed: number;
  readonly pairTurn: number;
  readonly learned: Learned;
  /** The faults to choose from. */
  readonly possible: readonly Fault[];
  readonly failover: FailoverInfo;
  readonly clientTimeoutMs: number;
  /** The trial's spec without faults or load. */
  readonly faultFree: CompleteSpec;
  /** The same with these faults, but no schedule. Some faults add a node to it. */
  specWith(faults: readonly Fault[]): CompleteSpec;
  /** The spec that the trial would have with this result. */
  buildSpec(drawn: DrawnFaults): CompleteSpec;
}

export type DrawnFaults = Pick<CompleteSpec, 'schedule' | 'timeMs'> &
  // A schedule may also need a further node, or be too expensive for the scenario's load.
  Partial<Pick<CompleteSpec, 'nodes' | 'spares' | 'ratePerSecond' | 'statusPollMs' | 'writeOnceKeys'>> & {
    /** The longest delay of a message, for which the clients' timeout must allow. */
    readonly delayMaxMs?: number;
  };

/** What a hunt must know about a generator before it draws. */
export interface GeneratorTraits {
  readonly hasRounds?: boolean;
  /** Clients must write very much while a node is away. */
  readonly hasManyWrites?: boolean;
  readonly hasPairs?: boolean;
  readonly hasCrashSeries?: boolean;
  readonly hasOnlyDelays?: boolean;
  /** Further trials go on from its images (../aged/). */
  readonly hasBranches?: boolean;
}

export interface FaultGenerator {
  readonly traits: GeneratorTraits;
  /** Null if the hunt's faults, its `--time` or the trial's size rule it out. */
  draw(context: FaultContext): DrawnFaults | null;
}

export const firstThatFits = (...generators: readonly FaultGenerator[]): FaultGenerator => ({
  traits: Object.assign({}, ...generators.map(({ traits }) => traits)),
  draw: (context) =>
    generators.reduce<DrawnFaults | null>((drawn, generator) => drawn ?? generator.draw(context), null),
});

export const forSingleNode = ({ traits, draw }: FaultGenerator): FaultGenerator => ({
  traits,
  draw: (context) => (context.faultFree.nodes === 1 ? draw(context) : null),
});

/** `change` gets the spec that the trial would have had, and returns the fields to replace. */
export const adjust = (
  { traits, draw }: FaultGenerator,
  change: (spec: CompleteSpec, context: FaultContext) => Partial<DrawnFaults>,
): FaultGenerator => ({
  traits,
  draw(context) {
    const drawn = draw(context);
    return drawn && { ...drawn, ...change(context.buildSpec(drawn), context) };
  },
});
