/**
 * The network process doubles as the trial's watchdog. It is never paused. When the trial process exits for any reason, the watchdog kills
 * all of the trial's processes (a stopped one could not notice by itself) and exits.
 */

import type { NodeId } from '../../world.ts';
import { stallText, watchForStalls } from '../stall-watch.ts';
import { killFamily, killStrays } from '../supervisor/process-family.ts';

/** Makes this process the watchdog of its parent. Returns a map from pid to node, which the caller fills with the processes to kill. */
export function guardTrial(token: string): Map<number, NodeId> {
  const watched = new Map<number, NodeId>();
  // Ctrl-C reaches every process on the terminal, but only the trial may stop the network.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
  process.on('disconnect', () => {
    for (const pid of watched.keys()) killFamily(pid);
    killStrays(token);
    process.exit(0);
  });
  watchForStalls((ms) => process.stdout.write(`[warn] ${stallText(ms)}\n`));
  return watched;
}
