import { IS_AGENT } from '../../runtime/is-agent.ts';
import { killProcessTree, signalAll } from '../../world/processes/supervisor/process-tree.ts';

/**
 * Kills a program that the adapter has started, with its descendants. The simulator's /proc does not list them, so
 * there those outside its process group live until the trial ends.
 */
export function killProgram(pid: number): void {
  if (IS_AGENT) signalAll([-pid, pid], 'SIGKILL');
  else killProcessTree(pid);
}
