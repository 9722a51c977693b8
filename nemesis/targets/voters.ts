/**
 * Changes the membership as an operator would: retries until the change completes, and keeps the nodes it needs
 * running.
 */

import type { NodeId } from '../../world/world.ts';
import { type AdminAnswer, askLeader } from '../admin.ts';
import type { NemesisContext } from '../fault.ts';
import { forEachOf } from './targets.ts';

const WAKE_EVERY_NS = 200_000_000;

/**
 * Retries the change until it completes, for at most `timeoutNs`. Restarts new voters that exited after an earlier
 * removal, including those that exit while the change waits for them to catch up.
 */
export function changeVoters(
  context: NemesisContext,
  voters: readonly NodeId[],
  timeoutNs: number,
  done: (answer: AdminAnswer) => void,
): void {
  const { world } = context;
  let over = false;
  const wake = (then: () => void): void => {
    const asleep = voters.filter((node) => world.view(node).state === 'exited');
    if (world.crashes === undefined) then();
    else forEachOf(asleep, world.crashes.restart, then);
  };
  const keepAwake = (): void => {
    if (!over) wake(() => void world.clock.after(WAKE_EVERY_NS, keepAwake));
  };
  wake(() => {
    keepAwake();
    askLeader(context, { order: 'voters', voters }, timeoutNs, (answer) => {
      over = true;
      done(answer);
    });
  });
}

/** Formats a group of nodes as "{n1,n2,n3}". */
export function group(nodes: readonly NodeId[]): string {
  return `{${[...nodes].sort().join(',')}}`;
}
