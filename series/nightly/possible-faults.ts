/**
 * Lists, for each system in a nightly run's plan, the faults that it supports. The run's report compares them with the
 * faults that took effect, to name the untested ones.
 */

import { namedSystem } from '../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { PlanItem } from './plan-item.ts';

export function listFaultsBySystem({ items }: { readonly items: readonly PlanItem[] }): { [system: string]: string[] } {
  const bySystem = new Map<string, string[]>();
  // Items with the same `check` hash test the same thing, so one of each is enough.
  const itemsByCheck = new Map(items.map((item) => [item.check, item]));
  for (const item of itemsByCheck.values()) {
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
