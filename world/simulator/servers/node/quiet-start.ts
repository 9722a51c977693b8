/** A node without a port or a check is ready once it sends something to another node, or has run for a while. */

import { MS } from '../../../../history/time-units.ts';
import { countSentBy, QUIET_START_MS } from '../../../processes/supervisor/readiness.ts';
import type { NodeId } from '../../../world.ts';
import type { ServerSite } from '../site.ts';

const LOOK_EVERY_NS = 20 * MS;

/** The result ends the wait. */
export function awaitFirstCall(node: NodeId, { clock, network }: ServerSite, ready: () => void): () => void {
  const deadline = clock.now() + QUIET_START_MS * MS;
  let isOver = false;
  const look = (before?: number): void =>
    network.links.counts?.((links) => {
      if (isOver) return;
      const sent = countSentBy(node, links);
      if (sent > (before ?? sent) || clock.now() > deadline) ready();
      else clock.after(LOOK_EVERY_NS, () => look(sent));
    });
  look();
  return () => {
    isOver = true;
  };
}
