/**
 * Makes small variations of a simulated trial, for shrinking and for searching near a failure. A fault's crash point
 * makes a node crash at its `count`-th system call of some kind.
 */

import { crashPointOf } from '../../nemesis/crash-point.ts';
import { paramsOf, withParams } from '../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { between, draws, SEED_MAX } from '../../runtime/draw.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';

/** The same scenario with a later seed, and with its crash points up to two calls earlier or one later. */
export function varySpec(spec: CompleteSpec, seedOffset: number): CompleteSpec {
  const seed = (spec.seed + seedOffset) % (SEED_MAX + 1);
  const draw = draws(seed, 'varied.count');
  const schedule = spec.schedule.map((fault, index): ScheduledFault => {
    const planned = crashPointOf(fault)?.count ?? 1;
    // A call that is rare, such as a rename, may not come a second time.
    if (planned === 1) return fault;
    const count = between(draw(index), Math.max(1, planned - 2), planned + 1);
    return withParams(fault, { point: { ...paramsOf(fault).point, count } });
  });
  return { ...spec, seed, schedule };
}
