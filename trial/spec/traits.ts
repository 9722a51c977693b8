/** The traits of a trial that depend on its system as well as on its world (real processes or the simulator). */

import { traitsOf, type WorldKind, type WorldTraits } from '../../world/traits.ts';
import { namedSystem, type SpecNames } from './definitions.ts';

export interface TrialTraits extends WorldTraits {
  /** The nodes are servers in the simulator. Waiting is nearly free there, but starts and operations are expensive. */
  readonly simulatesServers: boolean;
  /** Servers or Maelstrom nodes run under the simulator's tracer. Only a second run shows if they are deterministic. */
  readonly isTraced: boolean;
  /**
   * Nothing goes wrong before the nemesis begins, so the preflight is part of the trial. Otherwise the world has faults
   * of its own from its first event on.
   */
  readonly startsFaultFree: boolean;
  /** Failovers and restarts may take seconds, so faults wait for them, and clients must make the most of each fault. */
  readonly recoversSlowly: boolean;
  /** The state of all nodes can be read between two events, which invariants need. */
  readonly showsNodeState: boolean;
}

export function trialTraits(spec: SpecNames & { readonly world: WorldKind }): TrialTraits {
  const worldTraits = traitsOf(spec);
  // On processes, skip the lookup: the system makes no difference, and a stored spec's file may not be loaded.
  const { runsPrograms = false, runsServers = false } = worldTraits.isDeterministic ? namedSystem(spec) : {};
  const isLikeProcesses = worldTraits.hasRealTime || runsServers;
  return {
    ...worldTraits,
    simulatesServers: runsServers,
    isTraced: runsPrograms || runsServers,
    startsFaultFree: isLikeProcesses,
    recoversSlowly: isLikeProcesses,
    showsNodeState: !isLikeProcesses,
  };
}

/** Whether the simulator's own faults are in force from the first event until the end of the main phase. */
export const hasBackgroundFaults = (
  spec: SpecNames & { readonly world: WorldKind; readonly simulation: unknown },
): boolean => !trialTraits(spec).startsFaultFree && spec.simulation !== null;
