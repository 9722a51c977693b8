/** A search thread's task: run a few of a plan's candidates in sequence, until one fails with the plan's oracle. */

import { oracleOf, sameOracle } from './oracle.ts';
import { type ReplayPlan, replayCandidate } from './replay-in-simulator.ts';
import { simulateTrial } from './simulate.ts';

export interface ReplayTask {
  readonly plan: ReplayPlan;
  readonly from: number;
  readonly count: number;
  /** No candidate starts after this Date.now() time; null means no limit. */
  readonly until: number | null;
}

export interface ReplayBatch {
  /** Candidates tried; fewer than asked for if one was found. */
  readonly tried: number;
  readonly virtualNs: number;
  /** Number of the first candidate that fails with the plan's oracle; null if none does. */
  readonly found: number | null;
}

export async function replayBatch({ plan, from, count, until }: ReplayTask): Promise<ReplayBatch> {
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
