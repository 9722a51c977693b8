/** The faults that a night could have used. Its pages name those that took effect in no trial. */

import { namedSystem } from '../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { Plan } from './plan.ts';

export function possibleFaultsOf({ items }: Plan): { [system: string]: string[] } {
  const bySystem = new Map<string, string[]>();
  for (const item of new Map(items.map((one) => [one.check, one])).values()) {
    if (item.kind !== 'trial' && item.kind !== 'hunt') continue;
    const faults = listPossibleFaults(
      item.kind === 'trial'
        ? item.spec
        : { ...item.hunted, world: item.world, nodes: item.hunted.nodes ?? namedSystem(item.hunted).size.usual },
    );
    bySystem.set(item.system, [...new Set([...(bySystem.get(item.system) ?? []), ...faults])]);
  }
  return Object.fromEntries(bySystem);
}
