/**
 * An image has no memory of any program. So after a crash with the clients, a system file has forgotten its variables,
 * such as a token from `prepare`, and its client may then fail in ways that look like the store's fault.
 *
 * The first stage of an aged store shows that. If it fails for several seeds, and never when the clients survive, the
 * store gets no branches. Any other failure stands.
 */

import { withParams } from '../../../nemesis/scheduling/params.ts';
import { SEED_MAX } from '../../../seed/draw.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { TrialSummary } from '../../summary.ts';

const SEEDS = 4;

type Run = (spec: CompleteSpec) => Promise<TrialSummary | undefined>;

export const hasFailed = ({ outcome }: TrialSummary): boolean => outcome !== 'pass' && outcome !== 'vacuous';

/** For a first stage that has failed. Resolves to the same trial with clients that survive, if they were the cause. */
export async function retryWithSurvivingClients(spec: CompleteSpec, run: Run): Promise<TrialSummary | undefined> {
  const schedule = spec.schedule.map((fault) => withParams(fault, { withClients: undefined }));
  const survivors: TrialSummary[] = [];
  for (let offset = 0; offset < SEEDS; offset++) {
    const seed = (spec.seed + offset) % (SEED_MAX + 1);
    const survivor = await run({ ...spec, seed, schedule });
    if (survivor?.outcome !== 'pass') return undefined;
    survivors.push(survivor);
    const crashed = offset === 0 ? undefined : await run({ ...spec, seed });
    if (offset > 0 && (crashed === undefined || !hasFailed(crashed))) return undefined;
  }
  return survivors[0];
}
