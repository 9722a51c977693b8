/** Kills a helper program of a system file, such as its client program or a `prepare` command. */

import { IS_AGENT } from '../../runtime/is-agent.ts';
import { killProcessTree, signalAll } from '../../world/processes/supervisor/process-tree.ts';

/**
 * Kills the process and its descendants. Inside the simulator (`IS_AGENT`), /proc does not list descendants, so only
 * the process group is killed, and any others live until the trial ends.
 */
export function killProgram(pid: number): void {
  if (IS_AGENT) signalAll([-pid, pid], 'SIGKILL');
  else killProcessTree(pid);
}
