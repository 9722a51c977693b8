/** A hunt of simulated servers whose trials never run. After each start, the first node changes the same files. */

import type { SeenChange } from '../../../../nemesis/scheduling/moments.ts';
import { describeAgedStore, planStage } from '../../../../series/hunt/aged/plans.ts';
import { listStepTimes } from '../../../../series/hunt/aged/steps.ts';
import type { Hunt } from '../../../../series/hunt/hunt.ts';
import type { SeedBatch } from '../../../../series/hunt/seed-spec.ts';
import { buildSeedSpec } from '../../../../series/hunt/seed-spec.ts';
import type { TrialSummary } from '../../../../series/summary.ts';
import { buildSummary } from '../../summaries.ts';

export const SITES = ['write log', 'create draft', 'write draft after create', 'rename snapshot', 'truncate log'];

const plan = { workloads: ['register'], sizes: [3], faults: ['kill'], timeMs: null, leftOut: {} };
export const HUNT = { kind: 'servers', world: 'simulator', target: { system: 'etcd' }, bugs: [], plan } satisfies Hunt;

export function passJob({ from: seed, branch }: SeedBatch, hunt: Hunt = HUNT): TrialSummary {
  const pass = buildSummary('pass', { seed, world: 'simulator', ok: 1e6, tested: ['register', 'kill'] });
  if (branch === undefined && hunt.scenario === undefined) return pass;
  const steps = branch ?? planStage(describeAgedStore(buildSeedSpec(seed, hunt), plan.faults), 0);
  const times = listStepTimes(steps);
  const changes = steps.slice(0, -1).flatMap(({ action, nodes: [node = ''] }, index): SeenChange[] => {
    const before = times[index + 1] as number;
    return action === 'start' ? SITES.map((site) => ({ node, site, unsyncedFiles: 0, before, count: 1 })) : [];
  });
  return { ...pass, changes, writes: 1e6 };
}
