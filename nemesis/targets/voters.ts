/**
 * Changes the membership as an operator would: retries until the change completes, and keeps the nodes it needs
 * running.
 */

import type { NodeId } from '../../world/world.ts';
import { type AdminResult, askLeader } from '../admin.ts';
import type { NemesisContext } from '../fault.ts';
import { mapConcurrently } from './targets.ts';

const RESTART_INTERVAL_NS = 200_000_000;

/**
 * Retries the change until it completes, for at most `timeoutNs`. Restarts new voters that exited after an earlier
 * removal, including those that exit while the change waits for them to catch up.
 */
export function changeVoters(
  context: NemesisContext,
  voters: readonly NodeId[],
  timeoutNs: number,
  done: (answer: AdminResult) => void,
  firstAsked?: NodeId,
): void {
  const { world } = context;
  let isDone = false;
  const restartExited = (then: () => void): void => {
    const exited = voters.filter((node) => world.view(node).state === 'exited');
    if (world.crashes === undefined) then();
    else mapConcurrently(exited, world.crashes.restart, then);
  };
  const keepRestarting = (): void => {
    if (!isDone) restartExited(() => void world.clock.after(RESTART_INTERVAL_NS, keepRestarting));
  };
  restartExited(() => {
    keepRestarting();
    const onAnswer = (answer: AdminResult): void => {
      isDone = true;
      done(answer);
    };
    askLeader(context, { order: 'voters', voters }, timeoutNs, onAnswer, firstAsked);
  });
}

/** Formats a group of nodes as "{n1,n2,n3}". */
export function formatNodeSet(nodes: readonly NodeId[]): string {
  return `{${[...nodes].sort().join(',')}}`;
}
