/**
 * The disk fault for nodes that write through Ordeal's `Host` interface: syncs become slow, or the disk is full and the
 * node has to stop until the fault heals. machine/bad-disk.ts is the variant for external programs.
 */

import { z } from 'zod';
import { between, chance, type Draw } from '../../runtime/draw.ts';
import { type Evidence, type HostDiskFault, requireControl } from '../../world/world.ts';
import type { Fault } from '../fault.ts';
import { drawTarget, mapConcurrently, resolveTargets, targetSchema } from '../targets/targets.ts';
import { badDisk } from './machine/bad-disk.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { full: 2, syncDelay: 3 } as const;

const schema = targetSchema.extend({ syncDelayNs: z.number().int(), full: z.boolean() });

const POLL_INTERVAL_NS = 20_000_000;

export const disk: Fault = {
  name: 'disk',
  summary: 'disk syncs take 5 to 300 ms longer, or a full disk stops the node',
  traits: badDisk.traits,
  variant: badDisk,
  needs: ['disk'],
  paramsSchema: schema,
  draw: (draw: Draw, occurrence, nodes) => ({
    ...drawTarget(draw, occurrence, nodes, ['one', 'one', 'minority', 'leader', 'majority']),
    full: chance(draw(occurrence, DRAW_KEY.full), 300_000),
    syncDelayNs: between(draw(occurrence, DRAW_KEY.syncDelay), 5, 300) * 1_000_000,
  }),
  begin(context, params, done) {
    const { world, lostNodes } = context;
    const { full, syncDelayNs, ...target } = schema.parse(params);
    const nodes = resolveTargets(context, target);
    if (nodes.length === 0) {
      done(null);
      return;
    }
    const fault: HostDiskFault = full ? { disk: 'full' } : { disk: 'slow', delayNs: syncDelayNs };
    const setAll = (setting: HostDiskFault, then: (evidence: Evidence[]) => void): void =>
      mapConcurrently(
        nodes,
        (node, set: (evidence: Evidence) => void) => requireControl(world, 'hostDisks').set(node, setting, set),
        then,
      );
    // Another fault may restart a stopped node before this one is healed, so record each stop as soon as it is seen.
    const stopped = new Set<string>();
    let isHealed = false;
    const poll = (): void => {
      for (const node of lostNodes.excludeLost(nodes)) if (world.view(node).state === 'exited') stopped.add(node);
      if (!isHealed) world.clock.after(POLL_INTERVAL_NS, poll);
    };
    if (full) poll();
    setAll(fault, (evidence) => {
      // `acknowledged` is present, and false, only if the node did not confirm the setting.
      const wasSlowed = evidence.some(({ acknowledged }) => acknowledged !== false);
      done({
        targets: nodes,
        summary: `disk of ${nodes.join(', ')} ${full ? 'full' : `${syncDelayNs / 1e6} ms slower`}`,
        evidence,
        heal: (onHealed) =>
          setAll({ disk: 'healthy' }, () => {
            isHealed = true;
            const down = lostNodes.excludeLost(nodes).filter((node) => world.view(node).state === 'exited');
            mapConcurrently(down, requireControl(world, 'crashes').restart, () =>
              onHealed({
                evidence: full ? { stopped: [...stopped] } : {},
                tookEffect: full ? stopped.size > 0 : wasSlowed,
              }),
            );
          }),
      });
    });
  },
};
