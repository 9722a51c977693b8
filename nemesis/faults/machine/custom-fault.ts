/**
 * Wraps a custom fault, which the user's system file defines, as a `Fault`. Its targets and its seed are stored in the
 * schedule, so it can be reproduced and shrunk like any other.
 */

import { z } from 'zod';
import { type Fault, toFaultEffect } from '../../fault.ts';
import { drawTarget, type FaultTarget, resolveTargets, targetSchema } from '../../targets/targets.ts';
import { NO_TRAITS } from '../../traits.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { seed: 2 } as const;

const schema = targetSchema.extend({ seed: z.uint32().default(0) });

export function createCustomFault(
  name: string,
  summary = name,
  targets: readonly FaultTarget['target'][] = ['one'],
): Fault {
  return {
    name,
    summary,
    traits: NO_TRAITS,
    needs: [],
    paramsSchema: schema,
    draw: (draw, occurrence, nodes) => ({
      ...drawTarget(draw, occurrence, nodes, targets),
      seed: draw(occurrence, DRAW_KEY.seed),
    }),
    begin(context, params, done) {
      const { seed, ...target } = schema.parse(params);
      const nodes = resolveTargets(context, target);
      if (nodes.length === 0 || context.ownFaults === undefined) return done(null);
      context.ownFaults.inject(name, nodes, seed, (heal) => {
        if (heal === null) return done(null);
        done({
          targets: nodes,
          summary: `${name} on ${nodes.join(', ')}`,
          evidence: {},
          heal: (onHealed) => heal((effect) => onHealed(toFaultEffect(effect))),
        });
      });
    },
  };
}
