/**
 * The network process doubles as the trial's watchdog. It is never paused. When the trial process exits for any reason,
 * the watchdog kills all of the trial's processes (a stopped one could not notice by itself) and exits.
 */

import type { NodeId } from '../../world.ts';
import { describeStall, watchForStalls } from '../stall-watch.ts';
import { killProcessTree, killStrays } from '../supervisor/process-tree.ts';

export interface GuardedTrial {
  /** Identifies the trial in the environment of its processes, so that daemonized ones can be found. */
  readonly token: string;
  /** The nodes by process id. */
  readonly processes: Map<number, NodeId>;
}

/** Makes this process the watchdog of its parent. */
export function guardTrial(currentTrial: () => GuardedTrial): void {
  // Ctrl-C reaches every process on the terminal, but only the trial may stop the network.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
  process.on('disconnect', () => {
    const { processes, token } = currentTrial();
    for (const pid of processes.keys()) killProcessTree(pid);
    killStrays(token);
    process.exit(0);
  });
  watchForStalls((ms) => process.stdout.write(`[warn] ${describeStall(ms)}\n`));
}
