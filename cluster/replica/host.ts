/**
 * A replica reaches its clock, disk, peers and clients only through a Host, which the simulator and real node processes
 * both implement. This file applies that generic interface to the built-in cluster's settings and messages.
 */

import type { Host } from '../../world/host.ts';
import type { ReplicaStatus } from '../raft/types.ts';
import type { ClientRequest, ClientResponse } from './client-protocol.ts';
import type { ReplicaOptions } from './options.ts';

export interface RaftProtocol {
  /**
   * The options that all nodes share. The world adds each node's name, the initial voters, and whether it has run
   * before.
   */
  readonly settings: Omit<ReplicaOptions, 'id' | 'founders' | 'firstStart'>;
  readonly request: ClientRequest;
  readonly response: ClientResponse;
  readonly status: ReplicaStatus;
}

export type ReplicaHost = Host<RaftProtocol>;
