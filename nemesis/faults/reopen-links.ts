/**
 * Ends a partition one link at a time. Each sender retransmits on a timer of its own, so on a real network the links
 * never come back together. A node may then act on old messages before it gets those that outdate them.
 */

import { z } from 'zod';
import { SECOND } from '../../history/time-units.ts';
import { draws, shuffle } from '../../runtime/draw.ts';
import type { DirectedLink, NodeId, World } from '../../world/world.ts';
import type { ChangeRule } from '../links.ts';

export const reopenSchema = z.strictObject({
  /** Decides the order of the links. */
  seed: z.uint32().default(0),
  /** The links that lead to the isolated nodes go first. */
  inboundFirst: z.boolean().default(false),
  /** The time before each link opens, and from the last one until all backlogs have arrived. */
  linkGapNs: z
    .number()
    .int()
    .min(0)
    .max(10 * SECOND),
  /** Until then, a link's backlog arrives write by write, this many times as fast as it was sent. Default: at once. */
  backlogSpeedup: z.number().min(1).optional(),
});

interface Partition {
  readonly blocked: readonly DirectedLink[];
  readonly targets: readonly NodeId[];
}

/**
 * Call this as the partition begins, and the result to end it. That does nothing without `reopen`, or if the links can
 * only be blocked, as by a firewall or a user's hook.
 */
export function prepareReopening(
  { clock, links }: World,
  { blocked, targets }: Partition,
  reopen: z.output<typeof reopenSchema> | undefined,
): (changeRule: ChangeRule, done: () => void) => void {
  if (reopen === undefined || !links?.abilities.includes('delay')) return (_, done) => done();
  const { seed, inboundFirst, linkGapNs, backlogSpeedup } = reopen;
  const blockedAt = clock.now();
  const rankOf = ({ to }: DirectedLink): number => (inboundFirst && targets.includes(to) ? 0 : 1);
  const closed = shuffle(draws(seed, 'nemesis.reopen'), 0, blocked).sort((a, b) => rankOf(a) - rankOf(b));
  return function openNext(changeRule, done) {
    clock.after(linkGapNs, () => {
      const link = closed.shift();
      const rule = backlogSpeedup === undefined ? {} : { backlogSpeedup, backlogNs: clock.now() - blockedAt };
      if (link === undefined) done();
      else changeRule({ ...link, rule }, () => openNext(changeRule, done));
    });
  };
}
