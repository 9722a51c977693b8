/** The programs that child processes run, each compiled into one file: plain Node starts one in a few dozen milliseconds. */

import { compiled } from '../../runtime/compiled.ts';

export interface Programs {
  readonly node: string;
  readonly network: string;
}

/** `node` replaces the program of our own nodes: a file that plain Node runs. */
export function nodePrograms(node = compiled('node.cjs')): Programs {
  return { node, network: compiled('network.cjs') };
}

/** The network process for nodes that are arbitrary programs. */
export function commandNetworkProgram(): string {
  return compiled('command-network.cjs');
}
