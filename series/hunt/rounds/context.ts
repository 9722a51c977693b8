/** What the generator of rounds knows about a trial. Its times follow from those that the system states. */

import { chance, draws } from '../../../runtime/draw.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import { holdMsOf } from '../../../trial/spec/hold-time.ts';
import { capabilitiesOf } from '../../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import { worldKindOf } from '../../../trial/spec/world-kind.ts';
import type { FailoverInfo } from '../draw/generator.ts';
import { paceOf } from '../draw/pace.ts';
import type { RoundFaults } from './faults.ts';

export interface RoundSeries {
  readonly count: number;
  /** A trial has only one of the operator's three faults, to keep it short. */
  readonly isBrief?: boolean;
  /** How many extra crashes a node gets while it catches up. Each round draws from this list. */
  readonly repeats?: readonly number[] | undefined;
  /** In the last round, the others take one of these numbers of writes while the node is away. */
  readonly writes?: readonly number[];
}

export interface RoundContext {
  readonly seed: number;
  readonly nodes: readonly string[];
  readonly faults: RoundFaults;
  /** Counts the hunt's trials with rounds. */
  readonly turn: number;
  /** How long the system takes to replace a leader, as stated or guessed. */
  readonly failoverMs: number;
  /** The length of an outage that outlasts the system's leases and long timeouts. */
  readonly longOutageMs: number;
  /** How long a step waits for the system to serve. */
  readonly serviceWaitMs: number;
  readonly clientTimeoutMs: number;
  readonly hasLeases: boolean;
  /** How long a round waits for the system to recover from the last. Null if all times are fixed, for `--time`. */
  readonly recoveryMs: number | null;
  /** Whether a crash can wait for a site. Such trials are simulated, and their clients slow outside of rushes. */
  readonly hasSites: boolean;
}

/** A system that states no failover time may never fail over, so only some seeds wait long for that. */
const PATIENT_PPM = 333_000;
const LONG_OUTAGE_MIN_MS = 7000;

export function buildRoundContext(
  spec: CompleteSpec,
  { failoverMs, isStated }: FailoverInfo,
  given: Pick<RoundContext, 'faults' | 'turn' | 'clientTimeoutMs' | 'recoveryMs'>,
): RoundContext {
  const { seed, world } = spec;
  const holdMs = holdMsOf(spec);
  const hasSites = capabilitiesOf(systemOf(spec), world).has('crash-points');
  const { slowFailoverMs } = paceOf({ kind: worldKindOf(spec) });
  const isPatient = !isStated && chance(draws(seed, 'hunt.rounds.patience')(), PATIENT_PPM);
  return {
    ...given,
    seed,
    nodes: nodesOf(spec),
    failoverMs,
    // An election may need a second attempt.
    serviceWaitMs: isPatient ? slowFailoverMs : 2.5 * failoverMs + 1000,
    longOutageMs: holdMs ? Math.min(holdMs, slowFailoverMs) + failoverMs : Math.max(2 * failoverMs, LONG_OUTAGE_MIN_MS),
    hasLeases: Boolean(holdMs),
    hasSites,
  };
}
