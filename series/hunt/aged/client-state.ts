/**
 * An image has no memory of any program. So after a crash with the clients, a system file has forgotten its variables,
 * such as a token from `prepare`, and its client may then fail in ways that look like the store's fault.
 *
 * The young stages of an aged store show that, and no branch runs before they have passed. If one fails for several
 * seeds, and never when the clients survive, the store gets no branches. Any other failure stands.
 */

import { because } from '../../../history/reasons/reason.ts';
import { findEarlyPoint } from '../../../nemesis/scheduling/moments.ts';
import { withParams } from '../../../nemesis/scheduling/params.ts';
import { SEED_MAX } from '../../../runtime/draw.ts';
import { usesImages } from '../../../trial/images/moments.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { reviseTrial } from '../../confirm/revise.ts';
import type { TrialSummary } from '../../summary.ts';
import { YOUNG_WRITES } from './plans.ts';

const SEEDS = 4;

type Run = (spec: CompleteSpec) => Promise<TrialSummary | undefined>;

/** No client excuses a node that exits, or that breaks an invariant. */
const failsInNode = ({ oracle }: TrialSummary): boolean =>
  oracle?.violation === 'crash' || oracle?.violation === 'invariant';

export function mayComeFromClients(spec: CompleteSpec, trial: TrialSummary): boolean {
  const writes = spec.schedule.reduce((sum, { round }) => sum + (round?.writes ?? 0), 0);
  const isYoungStage = usesImages(spec) && findEarlyPoint(spec.schedule) === undefined && writes <= YOUNG_WRITES;
  return isYoungStage && trial.outcome !== 'pass' && trial.outcome !== 'vacuous' && !failsInNode(trial);
}

/**
 * Resolves to the same trial with clients that survive, if they were the cause. A violation is undecided if the hunt
 * ends before that is known.
 */
export async function retryWithSurvivingClients(
  spec: CompleteSpec,
  failed: TrialSummary,
  run: Run,
): Promise<TrialSummary> {
  const schedule = spec.schedule.map((fault) => withParams(fault, { withClients: undefined }));
  const withdrawal = because('clients-unchecked', { failure: failed.summary });
  const undecided = failed.outcome === 'violation' ? reviseTrial(failed, { withdrawal }, undefined) : failed;
  let first: TrialSummary | undefined;
  for (let offset = 0; offset < SEEDS; offset++) {
    const seed = (spec.seed + offset) % (SEED_MAX + 1);
    const survivor = await run({ ...spec, seed, schedule });
    if (survivor === undefined || survivor.outcome === 'unknown') return undecided;
    if (survivor.outcome !== 'pass') return failed;
    first ??= survivor;
    const crashed = offset === 0 ? failed : await run({ ...spec, seed });
    if (crashed === undefined) return undecided;
    if (crashed.outcome !== failed.outcome || failsInNode(crashed)) return failed;
  }
  return { ...(first as TrialSummary), purpose: 'seed', clientsKeepState: true };
}
