/**
 * The readiness rule for a simulated server that has neither a port nor a health check: it is ready once it sends
 * something to another node, or has run for a while.
 */

import { MS } from '../../../../history/time-units.ts';
import { countSentBy, QUIET_START_MS } from '../../../processes/supervisor/readiness.ts';
import type { NodeId } from '../../../world.ts';
import type { ServerSite } from '../site.ts';

const POLL_INTERVAL_NS = 20 * MS;

/** The returned function cancels the wait. */
export function awaitFirstSend(node: NodeId, { clock, network }: ServerSite, onReady: () => void): () => void {
  const deadline = clock.now() + QUIET_START_MS * MS;
  let isCancelled = false;
  const poll = (sentBefore?: number): void =>
    network.links.counts?.((links) => {
      if (isCancelled) return;
      const sent = countSentBy(node, links);
      if (sent > (sentBefore ?? sent) || clock.now() > deadline) onReady();
      else clock.after(POLL_INTERVAL_NS, () => poll(sent));
    });
  poll();
  return () => {
    isCancelled = true;
  };
}
