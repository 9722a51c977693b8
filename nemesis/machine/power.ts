/** Power: nodes lose what they had not synced. A trial's first cut hits all nodes, because one survivor can repair the others. */

import { z } from 'zod';
import { MS } from '../../history/time-units.ts';
import { between, chance } from '../../seed/draw.ts';
import type { Fault } from '../fault.ts';
import { kill } from '../kill.ts';
import { drawTarget, resolveTargets, TARGETS, targetHit, targetSchema } from '../targets.ts';
import { asyncFault, machineOf, restartAll } from './async-fault.ts';

const ALL_NODES_EVERY = 3;

export const power = asyncFault({
  name: 'power',
  summary: 'one, several or all nodes lose power, and with it whatever they had not synced',
  needs: ['machine'],
  uses: 'mount',
  asked: targetSchema.extend({
    /** How long syncs hang before the cut. */
    holdNs: z
      .number()
      .int()
      .min(0)
      .max(1000 * MS)
      .default(0),
    /** Selects a part of the unsynced data that survives. With null, none does. */
    tearSeed: z.uint32().nullable().default(null),
  }),
  draw(draw, which, nodes) {
    const isTotal = which % ALL_NODES_EVERY === 0;
    return {
      ...drawTarget(draw, which, nodes, isTotal ? ['all'] : TARGETS),
      holdNs: between(draw(which, 2), 5, 150) * MS,
      tearSeed: !isTotal && chance(draw(which, 3), 500_000) ? draw(which, 4) : null,
    };
  },
  async begin(context, { holdNs, tearSeed, ...target }) {
    const { world } = context;
    const running = resolveTargets(context, target, ['running', 'paused']);
    if (running.length === 0) return null;
    const hit = targetHit(context, target, running);
    // A killed node's unsynced data is still in its machine's memory.
    const nodes = target.target === 'all' ? (context.scope ?? world.nodes) : running;
    const machines = nodes.map((node) => machineOf(context, node));
    await Promise.all(machines.map((machine) => machine.stallSyncs()));
    await new Promise<void>((resolve) => world.clock.after(holdNs, resolve));
    const cuts = await Promise.all(machines.map((one, at) => one.cutPower(tearSeed === null ? null : tearSeed + at)));
    const hasWritten = cuts.some(({ writes }) => Number(writes) > 0);
    return {
      targets: nodes,
      summary: `${nodes.join(', ')} lost power (${hit})`,
      evidence: cuts,
      heal: async () => ({
        restarted: await restartAll(context, nodes),
        noEffect: hasWritten
          ? null
          : 'the nodes wrote nothing to their directories while they served, so their data may be elsewhere',
      }),
    };
  },
});

/** A node that writes through Ordeal's own disk interface loses its unsynced data in any kill. */
export const hostedPower: Fault = {
  ...kill,
  name: power.name,
  summary: power.summary,
  needs: ['kill', 'disk'],
  draw: power.draw,
};
