/**
 * Schedules a fault that a system file defines. Its targets and its seed are in the schedule, so it repeats and shrinks
 * like any other.
 */

import { z } from 'zod';
import { type Fault, faultEffect } from '../../fault.ts';
import { drawTarget, resolveTargets, type Target, targetSchema } from '../../targets/targets.ts';

const schema = targetSchema.extend({ seed: z.uint32().default(0) });

export function ownFault(name: string, summary = name, targets: readonly Target['target'][] = ['one']): Fault {
  return {
    name,
    summary,
    needs: [],
    asked: schema,
    draw: (draw, which, nodes) => ({ ...drawTarget(draw, which, nodes, targets), seed: draw(which, 2) }),
    begin(context, asked, done) {
      const { seed, ...target } = schema.parse(asked);
      const nodes = resolveTargets(context, target);
      if (nodes.length === 0 || context.ownFaults === undefined) return done(null);
      context.ownFaults.inject(name, nodes, seed, (heal) => {
        if (heal === null) return done(null);
        done({
          targets: nodes,
          summary: `${name} on ${nodes.join(', ')}`,
          evidence: {},
          heal: (healed) => heal((effect) => healed(faultEffect(effect))),
        });
      });
    },
  };
}
