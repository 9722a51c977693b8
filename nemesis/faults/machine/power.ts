/**
 * Power: nodes lose what they had not synced. A trial's first cut hits all nodes, because one survivor can repair the
 * others.
 */

import { z } from 'zod';
import { MS } from '../../../history/time-units.ts';
import { between, chance } from '../../../seed/draw.ts';
import { type Done, type Evidence, type NodeId, requireControl } from '../../../world/world.ts';
import { atCrashPoint, pointSchema } from '../../crash-point.ts';
import { type Fault, faultEffect } from '../../fault.ts';
import { drawTarget, forEachOf, resolveTargets, TARGETS, targetHit, targetSchema } from '../../targets/targets.ts';
import { kill } from '../kill.ts';

const ALL_NODES_EVERY = 3;
const NOTHING_WRITTEN =
  'the nodes wrote nothing to their directories while they served, so their data may be elsewhere';
const ONLY_MAPPED = 'the nodes wrote only through mappings, which the simulator does not see; try --world processes';

const schema = targetSchema.extend({
  /** How long syncs hang before the cut. */
  holdNs: z
    .number()
    .int()
    .min(0)
    .max(1000 * MS)
    .default(0),
  /** Selects a part of the unsynced data that survives. With null, none does. */
  tearSeed: z.uint32().nullable().default(null),
  /** Where the cut strikes, in a world with crash points. Syncs then do not hang. */
  point: pointSchema.optional(),
});

export const power: Fault = {
  name: 'power',
  summary: 'one, several or all nodes lose power, and with it whatever they had not synced',
  needs: ['power'],
  uses: 'mount',
  asked: schema,
  draw(draw, which, nodes) {
    const isTotal = which % ALL_NODES_EVERY === 0;
    return {
      ...drawTarget(draw, which, nodes, isTotal ? ['all'] : TARGETS),
      holdNs: between(draw(which, 2), 5, 150) * MS,
      tearSeed: !isTotal && chance(draw(which, 3), 500_000) ? draw(which, 4) : null,
    };
  },
  begin(context, asked, done) {
    const { holdNs, tearSeed, point, ...target } = schema.parse(asked);
    const { world } = context;
    // A total outage does not wait for the nodes that are down.
    const sight = target.target === 'all' ? { ...context, pinned: undefined } : context;
    const running = resolveTargets(sight, target, ['running', 'paused']);
    if (running.length === 0) return done(null);
    const hit = targetHit(context, target, running);
    // A killed node's unsynced data is still in its machine's memory.
    const nodes = target.target === 'all' ? (context.scope ?? world.nodes) : running;
    const { stallSyncs, cut } = requireControl(world, 'power');
    const cutOne = (node: NodeId, then: Done): void =>
      cut(node, tearSeed === null ? null : tearSeed + nodes.indexOf(node), then);
    const began = (cuts: Evidence[], facts: Evidence): void => {
      const spared = [...new Set(cuts.flatMap(({ elsewhere = [], unseen = [] }) => [elsewhere, unseen].flat()))];
      const effect = { noEffect: whyNoEffect(cuts), ...(spared.length > 0 && { spared }) };
      done({
        targets: nodes,
        summary: `${nodes.join(', ')} lost power (${hit})`,
        facts,
        evidence: cuts,
        heal: (healed) =>
          context.lostNodes.restart(world, nodes, (restarted) => healed(faultEffect({ restarted, ...effect }))),
      });
    };
    const strike = (facts: Evidence): void => forEachOf(nodes, cutOne, (cuts) => began(cuts, facts));
    if (point && world.crashPoints) atCrashPoint(context, running, point, strike);
    else forEachOf(nodes, stallSyncs, () => world.clock.after(holdNs, () => strike({})));
  },
};

function whyNoEffect(cuts: readonly Evidence[]): string | null {
  if (cuts.some(({ writes }) => Number(writes) > 0)) return null;
  const file = cuts.find(({ elsewhere }) => elsewhere)?.elsewhere;
  if (file) return `the nodes wrote nothing to their directories while they served, but wrote elsewhere, to ${file}`;
  return cuts.some(({ unseen }) => Array.isArray(unseen) && unseen.length > 0) ? ONLY_MAPPED : NOTHING_WRITTEN;
}

/** A node that writes through Ordeal's own disk interface loses its unsynced data in any kill. */
export const hostedPower: Fault = {
  ...kill,
  name: power.name,
  summary: power.summary,
  needs: ['kill', 'disk'],
  draw: power.draw,
};
