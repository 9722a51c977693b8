/** What a generator of faults knows and returns. */

import type { Fault } from '../../../nemesis/fault.ts';
import { namedDraws } from '../../../runtime/draw.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { ScenarioTurn } from '../scenarios/scenario.ts';

const CHOICES = ['size', 'isFirstSize', 'hasDelays', 'delay', 'timeout'] as const;

export const createScenarioDraw = (seed: number) => namedDraws(seed, 'hunt.scenario', CHOICES);

/** The facts about the system on which the timing of faults may depend. */
export interface FailoverInfo {
  /** How long the system takes to fail over, as measured, stated or guessed. */
  readonly failoverMs: number;
  readonly isStated: boolean;
}

export interface FaultContext extends ScenarioTurn {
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

export type FaultGenerator = (context: FaultContext) => DrawnFaults;
