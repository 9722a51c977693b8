/** The parts of a system whose nodes are not all alike, such as web servers, a database and workers. */

import type { NodeId } from './world.ts';

export interface Role {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  readonly takesClients: boolean;
  readonly keepsData: boolean;
  /** The roles that it depends on. */
  readonly after: readonly string[];
}

/** Stands for the clients where a fault names the two ends of a link. */
export const CLIENTS = 'clients';
