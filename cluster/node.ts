/** Creates a node of the built-in cluster. The simulator and a real node process (node-main.ts) both call this. */

import { rulesFor } from './bugs/catalogue.ts';
import type { ReplicaHost } from './replica/host.ts';
import type { ReplicaOptions } from './replica/options.ts';
import { Replica } from './replica/replica.ts';

/** The replica has the planted bugs that its options name. */
export function createReplica(host: ReplicaHost, options: ReplicaOptions): Replica {
  return new Replica(host, options, rulesFor(options.bugs));
}
