/**
 * The clock fault for nodes that are external programs: the wall clock jumps, strobes between two times, or drifts. It
 * counts only if a node is shown to have seen the shift.
 */

import { z } from 'zod';
import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import { between, pick } from '../../../runtime/draw.ts';
import { requireControl } from '../../../world/world.ts';
import { type Fault, toFaultEffect } from '../../fault.ts';
import { drawTarget, mapConcurrently, resolveTargets, targetSchema } from '../../targets/targets.ts';
import { BUILT_IN_TRAITS } from '../../traits.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { limit: 2, pattern: 3, offset: 4, sign: 5 } as const;

const STEP_MS = 50;
const OFFSET_MS_MAX = 365 * 86_400_000;
/** Leases and expiries of real stores range from under a second to minutes. */
const OFFSETS_MS = [500, 5000, 60_000, 300_000] as const;
const DRIFT_MS = 10_000;

/** For each pattern: its description, and the share of the offset that applies at a step. */
const PATTERNS = {
  jump: { description: 'jumps by', share: () => 1 },
  strobe: { description: `jumps back and forth every ${STEP_MS} ms by`, share: (step: number) => step % 2 },
  drift: { description: `drifts, every ${DRIFT_MS / 1000} s by`, share: (step: number) => (step * STEP_MS) / DRIFT_MS },
};
const patternSchema = z.enum(['jump', 'strobe', 'drift']);

const schema = targetSchema.extend({
  pattern: patternSchema,
  offsetMs: z.number().int().min(-OFFSET_MS_MAX).max(OFFSET_MS_MAX),
});

/** How far healing sets back a clock that this fault has shifted for so long. */
export function stepBackNsOf({ pattern, offsetMs = 0 }: FaultParams, durationNs: number): number {
  if (pattern === 'strobe') return Math.abs(offsetMs) * MS;
  return Math.max(0, Math.ceil(offsetMs * (pattern === 'drift' ? durationNs / DRIFT_MS : MS)));
}

export const wallClock: Fault = {
  name: 'clock',
  summary: 'wall clocks jump, strobe or drift by up to 5 minutes either way',
  traits: BUILT_IN_TRAITS.clock,
  needs: ['wall-clock'],
  uses: 'faketime',
  paramsSchema: schema,
  draw(draw, occurrence, nodes) {
    // Two in three go far forward, which ends any usual lease early. A strobe comes first, because it does so many
    // times.
    const isLarge = occurrence % 3 < 2;
    const limitMs = isLarge ? Math.max(...OFFSETS_MS) : pick(draw(occurrence, DRAW_KEY.limit), OFFSETS_MS);
    return {
      ...drawTarget(draw, occurrence, nodes, ['one', 'minority', 'majority', 'leader', 'leader']),
      pattern: ['strobe', 'jump'][occurrence % 3] ?? pick(draw(occurrence, DRAW_KEY.pattern), patternSchema.options),
      offsetMs:
        between(draw(occurrence, DRAW_KEY.offset), limitMs / 2, limitMs) *
        (isLarge ? 1 : pick(draw(occurrence, DRAW_KEY.sign), [1, -1])),
    };
  },
  begin(context, params, done) {
    const { pattern, offsetMs, ...target } = schema.parse(params);
    const nodes = resolveTargets(context, target);
    if (nodes.length === 0) return done(null);
    const clocks = requireControl(context.world, 'wallClocks');
    const shift = (ms: number): void => {
      for (const node of nodes) clocks.shift(node, ms);
    };
    let stop = (): void => {};
    const step = (count: number): void => {
      shift(Math.round(offsetMs * PATTERNS[pattern].share(count)));
      if (pattern !== 'jump') stop = context.world.clock.after(STEP_MS * 1e6, () => step(count + 1));
    };
    step(1);
    done({
      targets: nodes,
      summary: `clock of ${nodes.join(', ')} ${PATTERNS[pattern].description} ${offsetMs > 0 ? '+' : ''}${offsetMs / 1000} s`,
      evidence: { offsetMs },
      heal(onHealed) {
        stop();
        if (pattern === 'strobe') shift(offsetMs);
        mapConcurrently(nodes, clocks.observe, (observed) => {
          shift(0);
          const noEffect = observed.some(({ seen }) => seen) ? null : String(observed[0]?.note);
          onHealed(toFaultEffect({ observed, noEffect }));
        });
      },
    });
  },
};
