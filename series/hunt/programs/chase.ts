/** Adds the chase fault to a generator's schedule. It attacks each new leader in turn, throughout the trial. */

import { MS } from '../../../history/time-units.ts';
import { drawForeignChase } from '../../../nemesis/faults/chase/foreign.ts';
import type { FIGURE_8_SCENARIOS } from '../../../nemesis/faults/chase/hops.ts';
import { findBuiltInFault, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { planFault } from '../../../nemesis/scheduling/params.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import { adjust, type FaultGenerator } from '../scenarios/generator.ts';

/** `attacks` replaces the usual sequences of attacks. */
export const withChase = (generator: FaultGenerator, attacks?: typeof FIGURE_8_SCENARIOS): FaultGenerator =>
  adjust(generator, (spec, { seed, plan: { faults }, failover }) => {
    const name = faults.find(strikesRepeatedly) ?? findBuiltInFault(strikesRepeatedly).name;
    const params = drawForeignChase(seed, faults, nodesOf(spec), failover.failoverMs, attacks);
    return { schedule: [planFault(name, 0, spec.timeMs * MS, params), ...spec.schedule] };
  });
