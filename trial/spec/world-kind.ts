/** The kind of world that a trial runs in, which depends on its system as well as on the world that it names. */

import { isSimulated, type WorldName } from '../../world/name.ts';
import { namedSystem, type SpecNames } from './definitions.ts';

export type WorldKind =
  /** Real time: processes on this machine, or a cluster that is already running. */
  | 'processes'
  /** Unmodified servers in the simulator. Waiting is nearly free, but starts and operations are expensive. */
  | 'servers'
  /** Maelstrom's node programs in the simulator. */
  | 'programs'
  /** Nodes that the simulator calls in its own thread: the built-in cluster, or one made with `defineNode`. */
  | 'hosted';

type Placed = SpecNames & { readonly world: WorldName };

export function worldKindOf(spec: Placed): WorldKind {
  // On processes the system makes no difference, and a stored spec's file may not be loaded.
  if (!isSimulated(spec)) return 'processes';
  const { runsServers, runsPrograms } = namedSystem(spec);
  return runsServers ? 'servers' : runsPrograms ? 'programs' : 'hosted';
}

/**
 * Whether the nodes are servers, real or simulated. Nothing goes wrong before the nemesis begins, a trial or a
 * failover may take seconds, and the nodes' state cannot be read between two events.
 */
export const hasServers = (spec: Placed): boolean => ['processes', 'servers'].includes(worldKindOf(spec));

/** Whether the nodes run under the simulator's tracer. Only a second run shows if they are deterministic. */
export const isTraced = (spec: Placed): boolean => ['servers', 'programs'].includes(worldKindOf(spec));

/** Whether the simulator's own faults are in force from the first event until the end of the main phase. */
export const hasBackgroundFaults = (spec: Placed & { readonly simulation: unknown }): boolean =>
  !hasServers(spec) && spec.simulation !== null;
