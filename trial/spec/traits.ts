/** The traits of a trial that depend on its system as well as on its world. */

import { traitsOf, type WorldKind, type WorldTraits } from '../../world/traits.ts';
import { type Named, namedSystem } from './definitions.ts';

export interface TrialTraits extends WorldTraits {
  /** The nodes are servers in the simulator. Waiting is nearly free there, but starts and operations are expensive. */
  readonly simulatesServers: boolean;
  /** Servers or Maelstrom nodes run under the simulator's supervisor. Only a second run shows that they repeat. */
  readonly isSupervised: boolean;
  /**
   * Nothing goes wrong before the nemesis begins, so the preflight is part of the trial. Otherwise the world has faults
   * of its own from its first event on.
   */
  readonly startsCalm: boolean;
  /** Failovers and restarts may take seconds, so faults wait for them, and clients must make the most of each fault. */
  readonly recoversSlowly: boolean;
  /** The state of all nodes can be read between two events, which invariants need. */
  readonly showsNodeState: boolean;
}

export function trialTraits(spec: Named & { readonly world: WorldKind }): TrialTraits {
  const ofWorld = traitsOf(spec);
  // The system makes no difference on processes, and a spec from the store comes without its file.
  const { runsPrograms = false, runsServers = false } = ofWorld.isDeterministic ? namedSystem(spec) : {};
  const isLikeProcesses = ofWorld.hasRealTime || runsServers;
  return {
    ...ofWorld,
    simulatesServers: runsServers,
    isSupervised: runsPrograms || runsServers,
    startsCalm: isLikeProcesses,
    recoversSlowly: isLikeProcesses,
    showsNodeState: !isLikeProcesses,
  };
}
