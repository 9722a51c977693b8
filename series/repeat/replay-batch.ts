/** The task of one search thread. It runs a few candidate trials in sequence, until one fails the same check as the original. */

import { simulateTrial } from '../../trial/simulate.ts';
import type { GivenFile } from '../../trial/spec/definitions.ts';
import { definitionsOf } from '../../trial/spec/user-files.ts';
import { oracleOf, sameOracle } from '../../trial/verdict/oracle.ts';
import { type ReplayPlan, replayCandidate } from './replay-in-simulator.ts';

export interface ReplayTask {
  readonly plan: ReplayPlan;
  readonly from: number;
  readonly count: number;
  /** No candidate starts after this Date.now() time; null means no limit. */
  readonly until: number | null;
}

export interface ReplayBatch {
  /** How many candidates were tried. This is fewer than requested if one reproduced the failure. */
  readonly tried: number;
  readonly virtualNs: number;
  /** Number of the first candidate that fails with the plan's oracle; null if none does. */
  readonly found: number | null;
}

export async function replayBatch({
  plan: sent,
  from,
  count,
  until,
  files,
}: ReplayTask & { files?: GivenFile[] }): Promise<ReplayBatch> {
  const plan = { ...sent, spec: { ...sent.spec, definitions: await definitionsOf(files ?? []) } };
  let virtualNs = 0;
  for (let which = from; which < from + count; which++) {
    if (until !== null && Date.now() > until) return { tried: which - from, virtualNs, found: null };
    const { spec } = replayCandidate(plan, which);
    const simulated = await simulateTrial(spec, { details: false });
    virtualNs += simulated.virtualNs;
    if (sameOracle(oracleOf(simulated.verdict), plan.oracle))
      return { tried: which - from + 1, virtualNs, found: which };
  }
  return { tried: count, virtualNs, found: null };
}
