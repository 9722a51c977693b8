/** The nodes of a trial as the adapter of a system file uses them, wherever they run. */

import type { NodeId, Restarts, World } from '../../world/world.ts';
import type { Node } from './system.ts';

/** All that the adapter needs of a world. */
export interface NodeControl extends Pick<World, 'clock' | 'nodes' | 'view' | 'crashes' | 'wipe' | 'allowExit'> {
  readonly restarts?: Pick<Restarts, 'noteFault'>;
}

/** The port at which a client reaches a node's `port` over the links of the node `home`. */
export type PortVia = (home: NodeId, port: number) => number | undefined;

/** For each node that was emptied and is not yet back: the members that it joins, itself included. */
export type Joins = Map<NodeId, readonly NodeId[]>;

/** What is the same for all nodes of a trial. */
export type Common = Pick<Node, 'trial' | 'options' | 'workload'>;

export interface StartedNodes<Control extends NodeControl = World> {
  readonly world: Control;
  readonly nodes: readonly Node[];
  /** What the nodes show as `joins`. */
  readonly joins?: Joins;
  /** `wasUsed` is false if the trial ended before its clients could write. */
  stop(wasUsed?: boolean): Promise<void>;
  /** Whether nothing so far suggests that the nodes talk to each other. */
  readonly seemIndependent?: () => boolean;
  /** Absent if the addresses that `home` has for its peers do that. */
  readonly portVia?: PortVia | undefined;
  /** Makes everything durable that was written so far. */
  syncAll?(): Promise<void>;
}
