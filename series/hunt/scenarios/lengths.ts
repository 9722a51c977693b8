import { listShapedWorkloads, withDrawnShapes } from '../draw/shapes.ts';
import { drawSpec } from '../draw/spec.ts';
import { aimAtShape } from './aims.ts';
import { outlineMixed } from './mixed.ts';
import type { Scenario } from './scenario.ts';

export const lengths: Scenario = {
  name: 'lengths',
  happens: 'mixed faults, with keys and values of many lengths',
  finds: 'lengths that are encoded wrongly',
  aims: [aimAtShape('long keys', 'long values')],
  needs: 'a workload that takes long keys or values, and no --time',
  suits: (hunt) => listShapedWorkloads('lengths', hunt).length > 0,
  draw: (turn) => drawSpec(turn, { ...outlineMixed(turn.hunt), ...withDrawnShapes('lengths', turn) }),
};
