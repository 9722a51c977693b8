import { listShapedWorkloads, withDrawnShapes } from '../draw/shapes.ts';
import { drawSpec } from '../draw/spec.ts';
import { aimAtShape } from './aims.ts';
import { outlineMixed } from './mixed.ts';
import { outlineRace } from './race.ts';
import type { Scenario } from './scenario.ts';
import { allowsDelaysOnly } from './scenario.ts';

export const manyKeys: Scenario = {
  name: 'many-keys',
  happens: 'thousands of keys, and a restart at the end; in the simulator beside a race, and else beside mixed faults',
  finds: 'tables that grow wrongly',
  aims: [aimAtShape('bulk keys')],
  needs: 'a workload that takes many keys, and no --time',
  suits: (hunt) =>
    listShapedWorkloads('many keys', hunt).length > 0 && (hunt.kind !== 'servers' || allowsDelaysOnly(hunt)),
  draw(turn) {
    // A race has no crashes, so it stays cheap with thousands of keys.
    const outline = turn.hunt.kind === 'servers' ? outlineRace : outlineMixed;
    return drawSpec(turn, { ...outline(turn.hunt), ...withDrawnShapes('many keys', turn) });
  },
};
