/**
 * Clock, for any program: the wall clock jumps, flickers between two times, or drifts. It counts only if a node is
 * shown to have seen it.
 */

import { z } from 'zod';
import { between, pick } from '../../../seed/draw.ts';
import { requireControl } from '../../../world/world.ts';
import { type Fault, faultEffect } from '../../fault.ts';
import { drawTarget, forEachOf, resolveTargets, targetSchema } from '../../targets/targets.ts';

const STEP_MS = 50;
const OFFSET_MS_MAX = 365 * 86_400_000;
/** Leases and expiries of real stores range from under a second to minutes. */
const OFFSETS_MS = [500, 5000, 60_000, 300_000] as const;
const DRIFT_MS = 10_000;

/** For each pattern: its words, and the share of the offset that applies at a step. */
const PATTERNS = {
  jump: { words: 'jumps by', share: () => 1 },
  strobe: { words: `jumps back and forth every ${STEP_MS} ms by`, share: (step: number) => step % 2 },
  drift: { words: `drifts, every ${DRIFT_MS / 1000} s by`, share: (step: number) => (step * STEP_MS) / DRIFT_MS },
};
const patternSchema = z.enum(['jump', 'strobe', 'drift']);

const schema = targetSchema.extend({
  pattern: patternSchema,
  offsetMs: z.number().int().min(-OFFSET_MS_MAX).max(OFFSET_MS_MAX),
});

export const wallClock: Fault = {
  name: 'clock',
  summary: 'wall clocks jump, strobe or drift by up to 5 minutes either way',
  needs: ['wall-clock'],
  uses: 'faketime',
  asked: schema,
  draw(draw, which, nodes) {
    // Two in three go far forward, which ends any usual lease early. A strobe comes first, because it does so many
    // times.
    const isLarge = which % 3 < 2;
    const limitMs = isLarge ? Math.max(...OFFSETS_MS) : pick(draw(which, 2), OFFSETS_MS);
    return {
      ...drawTarget(draw, which, nodes, ['one', 'minority', 'majority', 'leader', 'leader']),
      pattern: ['strobe', 'jump'][which % 3] ?? pick(draw(which, 3), patternSchema.options),
      offsetMs: between(draw(which, 4), limitMs / 2, limitMs) * (isLarge ? 1 : pick(draw(which, 5), [1, -1])),
    };
  },
  begin(context, asked, done) {
    const { pattern, offsetMs, ...target } = schema.parse(asked);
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
      summary: `clock of ${nodes.join(', ')} ${PATTERNS[pattern].words} ${offsetMs > 0 ? '+' : ''}${offsetMs / 1000} s`,
      evidence: { offsetMs },
      heal(healed) {
        stop();
        if (pattern === 'strobe') shift(offsetMs);
        forEachOf(nodes, clocks.observe, (observed) => {
          shift(0);
          const noEffect = observed.some(({ seen }) => seen) ? null : String(observed[0]?.note);
          healed(faultEffect({ observed, noEffect }));
        });
      },
    });
  },
};
