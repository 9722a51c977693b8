/**
 * The types through which adapter.ts uses the started nodes of a system file, whether they are real processes,
 * simulated ones or an existing cluster.
 */

import type { NodeId, Restarts, World } from '../../world/world.ts';
import type { Node } from './system.ts';

/** All that the adapter needs of a world. */
export interface NodeControl extends Pick<World, 'clock' | 'nodes' | 'view' | 'crashes' | 'wipe' | 'allowExit'> {
  readonly restarts?: Pick<Restarts, 'noteFault'>;
}

/** The port at which a client reaches a node's `port` over the links of the node `home`. */
export type PortVia = (home: NodeId, port: number) => number | undefined;

/** For each node that was emptied and is not yet back: the members that it joins, itself included. */
export type RejoiningNodes = Map<NodeId, readonly NodeId[]>;

/** What is the same for all nodes of a trial. */
export type SharedNodeFields = Pick<Node, 'trial' | 'options' | 'workload'>;

export interface StartedNodes<Control extends NodeControl = World> {
  readonly world: Control;
  readonly nodes: readonly Node[];
  /** The source of each node's `joins` field. */
  readonly joins?: RejoiningNodes;
  /** `wasUsed` is false if the trial ended before its clients could write. */
  stop(wasUsed?: boolean): Promise<void>;
  /** Whether nothing so far suggests that the nodes talk to each other. */
  readonly seemIndependent?: () => boolean;
  /** Absent if a client can simply use the addresses that its home node has for its peers. */
  readonly portVia?: PortVia | undefined;
  /** Makes everything durable that was written so far. */
  syncAll?(): Promise<void>;
}
