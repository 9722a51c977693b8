/**
 * The clock fault for nodes that read the time through Ordeal's `Host` interface: the clocks of some nodes jump, or run
 * too fast or too slow. machine/wall-clock.ts is the variant for external programs.
 */

import { z } from 'zod';
import { between, type Draw, pick } from '../../runtime/draw.ts';
import { type Evidence, type NodeId, requireControl, type World } from '../../world/world.ts';
import type { Fault } from '../fault.ts';
import type { ScheduledFault } from '../scheduling/schedule.ts';
import { drawTarget, mapConcurrently, resolveTargets, targetSchema } from '../targets/targets.ts';
import { wallClock } from './machine/wall-clock.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { isJump: 2, sign: 3, jumpLimit: 4, jump: 5, rate: 6 } as const;

const schema = targetSchema.extend({
  offsetNs: z.number().int(),
  ratePpm: z.number().int(),
});

const JUMPS_MS = [50, 200, 1000, 5000] as const;
/** A clock at half speed is far beyond any hardware; it is here to find code that trusts clocks. */
const RATES_PPM = [-500_000, -100_000, -10_000, 10_000, 100_000, 1_000_000] as const;

export const clock: Fault = {
  name: 'clock',
  summary: 'clocks jump by up to 5 s either way, or run at half to double speed',
  traits: wallClock.traits,
  variant: wallClock,
  needs: ['clock'],
  paramsSchema: schema,
  draw: (draw: Draw, occurrence, nodes) => {
    const isJump = draw(occurrence, DRAW_KEY.isJump) % 2 === 0;
    const sign = draw(occurrence, DRAW_KEY.sign) % 2 === 0 ? 1 : -1;
    const jumpMs = between(draw(occurrence, DRAW_KEY.jump), 1, pick(draw(occurrence, DRAW_KEY.jumpLimit), JUMPS_MS));
    return {
      ...drawTarget(draw, occurrence, nodes, ['one', 'one', 'minority', 'majority', 'leader', 'leader']),
      offsetNs: isJump ? sign * jumpMs * 1_000_000 : 0,
      ratePpm: isJump ? 0 : pick(draw(occurrence, DRAW_KEY.rate), RATES_PPM),
    };
  },
  begin(context, params, done) {
    const { world } = context;
    const { offsetNs, ratePpm, ...target } = schema.parse(params);
    const nodes = resolveTargets(context, target);
    if (nodes.length === 0) {
      done(null);
      return;
    }
    mapConcurrently(
      nodes,
      (node, set: (evidence: Evidence) => void) =>
        requireControl(world, 'timerClocks').set(node, { offsetNs, ratePpm }, set),
      (evidence) =>
        done({
          targets: nodes,
          summary: `clock of ${nodes.join(', ')} ${describeSkew(offsetNs, ratePpm)}`,
          evidence,
          heal: (onHealed) => {
            // Reset a clock only if it jumped: leases rely on clocks that never jump.
            const restore = offsetNs === 0 ? createClockRateReset(world) : requireControl(world, 'timerClocks').reset;
            mapConcurrently(nodes, restore, (after) =>
              onHealed({
                evidence: { reset: after },
                // `acknowledged` is present, and false, only if the node did not confirm the setting.
                tookEffect: evidence.some(({ acknowledged }) => acknowledged !== false),
              }),
            );
          },
        }),
    );
  },
};

/** Restores a clock's normal speed but keeps the offset it has accumulated. */
export function createClockRateReset(world: World): (node: NodeId, done: (evidence: Evidence) => void) => void {
  return (node, done) => requireControl(world, 'timerClocks').set(node, { offsetNs: 0, ratePpm: 0 }, done);
}

function describeSkew(offsetNs: number, ratePpm: number): string {
  if (ratePpm !== 0) return `runs at ${(1 + ratePpm / 1_000_000).toFixed(2)} times the speed`;
  return `jumps by ${offsetNs > 0 ? '+' : ''}${(offsetNs / 1e9).toFixed(3)} s`;
}

/**
 * Adapts a clock fault to a cluster whose leases assume a drift of at most `boundPpm`: no jump, and a rate within the
 * bound, in the same direction as the original fault.
 */
export function limitToDrift(planned: ScheduledFault, boundPpm: number): ScheduledFault {
  const { offsetNs, ratePpm, ...target } = schema.parse(planned.asked);
  const drift = ratePpm === 0 ? Math.sign(offsetNs) * boundPpm : ratePpm;
  return { ...planned, asked: { ...target, offsetNs: 0, ratePpm: Math.max(-boundPpm, Math.min(boundPpm, drift)) } };
}

/** Whether a clock fault has no jump and drifts by at most `boundPpm`. */
export function isWithinDrift({ asked: params }: ScheduledFault, boundPpm: number): boolean {
  const { offsetNs, ratePpm } = schema.parse(params);
  return offsetNs === 0 && Math.abs(ratePpm) <= boundPpm;
}
