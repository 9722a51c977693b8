/** Stores the failures of the brief trials that chose a nightly run's workloads. They may not recur. */

import { reasonFor } from '../../../history/reasons/reason.ts';
import { hashOf } from '../../hash.ts';
import { fingerprintOfReason } from '../../identity/fingerprint.ts';
import type { TrialSummary } from '../../summary.ts';
import type { WorkloadDiscovery } from '../discover-workloads.ts';
import type { ItemContext, ItemResult } from '../item.ts';
import { buildBareResult } from '../item.ts';
import type { HuntItem } from '../plan-item.ts';
import { HuntFinds } from './hunt-finds.ts';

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

/** Failures are published as they are kept. Returns the result of a trial that was only broken or undecided. */
export async function keepDiscoveryFinds(discovery: WorkloadDiscovery, context: ItemContext): Promise<ItemResult[]> {
  const { hunt, tally } = discovery;
  const item = { ...buildDiscoveryItem(discovery), finds: Infinity };
  const endsAt = performance.now() + context.limitMs;
  const finds = new HuntFinds(item, { ...context, parts: { main: hunt }, tally, endsAt, studiesUntil: 0 });
  await finds.keeper.catchUp();
  const [problem] = tally.brokenOrUnknown;
  if (problem === undefined) return [];
  const { outcome, summary, reasons } = problem;
  const fingerprint = fingerprintOfReason(outcome, reasons[0] ?? reasonFor(summary), item.system);
  return [(await finds.keepProblem(problem)) ?? { ...buildBareResult(item, outcome, summary), fingerprint }];
}
