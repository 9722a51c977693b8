/**
 * In a short trial on processes, a starved machine may do too little for a verdict. With ORDEAL_SLOW_MACHINE=1, the
 * clients go on until enough operations have succeeded. It is a variable because it describes the machine, not a trial.
 */

import { MS } from '../../history/time-units.ts';
import { isSimulated } from '../../world/name.ts';
import { hasPickedOperations } from '../spec/script.ts';
import type { TrialContext } from './clients.ts';

/** Faults fail some of the planned operations on any machine, so the quota is only a share of them. */
const QUOTA = { share: 0.5, max: 100 };

/**
 * Call this when the main phase begins. The returned function says whether the phase must go on. It gives up once
 * nothing has succeeded for the recovery time, because the store may be down for good.
 */
export function watchOperationQuota({ spec, system, clients }: TrialContext): () => boolean {
  const isEnabled = process.env.ORDEAL_SLOW_MACHINE === '1' && !isSimulated(spec);
  if (!isEnabled || spec.idle || hasPickedOperations(spec)) return () => false;
  const { clock } = system.world;
  const { counts } = clients;
  const planned = ((spec.ratePerSecond || Infinity) * spec.timeMs) / 1000;
  const okNeeded = counts.ok + Math.min(QUOTA.max, Math.floor(QUOTA.share * planned));
  let lastProgress = { ok: counts.ok, at: clock.now() };
  return () => {
    if (counts.ok > lastProgress.ok) lastProgress = { ok: counts.ok, at: clock.now() };
    return counts.ok < okNeeded && clock.now() - lastProgress.at < spec.recoveryMs * MS;
  };
}
