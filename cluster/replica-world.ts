/** The generic types of a world (the simulator, or real processes), applied to the built-in cluster's protocol. */

import type * as hosted from '../world/hosted-node.ts';
import type { RaftProtocol } from './replica/host.ts';

export type ReplicaWorld = hosted.HostedWorld<RaftProtocol>;
export type ReplicaRequestResult = hosted.RequestResult<RaftProtocol>;
