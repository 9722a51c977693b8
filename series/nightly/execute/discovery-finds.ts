/** Stores the failures of the brief trials that chose a nightly run's workloads. They may not recur. */

import type { TrialSummary } from '../../summary.ts';
import type { WorkloadDiscovery } from '../discover-workloads.ts';
import { hashOf } from '../hash.ts';
import type { ItemContext, ItemResult } from '../item.ts';
import type { HuntItem } from '../plan-item.ts';
import { keepFind } from './hunt-finds.ts';

/** The trials are those that plan a hunt, so the run lists their failures as finds of one. */
export function buildDiscoveryItem({ system, settings, hunt }: WorkloadDiscovery): HuntItem {
  const check = hashOf(['workloads', system, settings]);
  return {
    kind: 'hunt',
    id: `hunt-${check}`,
    title: 'choosing the workloads',
    system,
    check,
    world: hunt.world,
    hunted: hunt.target,
    seed: 0,
    bugs: [],
    share: 0,
    timeMs: null,
    finds: 1,
    asked: undefined,
    leastMs: 0,
    estimateMs: 0,
    limitMs: 0,
  };
}

export const listDiscoveryFailures = ({ tally }: WorkloadDiscovery): TrialSummary[] => [
  ...tally.finds.keys(),
  ...tally.brokenOrUnknown.slice(0, 1),
];

export async function keepDiscoveryFinds(discovery: WorkloadDiscovery, context: ItemContext): Promise<ItemResult[]> {
  const { hunt, tally } = discovery;
  const keeping = { ...context, parts: { main: hunt }, tally, serverSeeds: [] };
  const results: ItemResult[] = [];
  for (const find of listDiscoveryFailures(discovery))
    results.push(await keepFind(find, buildDiscoveryItem(discovery), keeping));
  return results;
}
