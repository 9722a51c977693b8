/** A call that failed only because the simulator lacks a feature, and that may explain why a program then failed. */

import type { NodeId } from './world.ts';

export interface RefusedCall {
  /** Null for the clients. */
  readonly node: NodeId | null;
  /** The system call, or a feature of the network such as "dns". */
  readonly name: string;
  /** What the program did, as a sentence without its subject. */
  readonly how: string;
  /** The time of the latest try. */
  readonly atNs: number;
  /** The node's first start met the same refusal, and the node became ready all the same. */
  readonly wasTolerated?: boolean;
  /** A tolerated optional call, which runtimes make at every start, and no failed start has followed it. */
  readonly isRoutine?: boolean;
  /** It kept the program from reaching a host, which may act like a partition that never heals. */
  readonly isUnreachable?: boolean;
}
