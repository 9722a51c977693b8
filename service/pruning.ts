/** Deletes old trials when the service starts, and then every hour. */

import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import type { PruneRule } from '../series/prune.ts';
import type { TrialService } from './trial-service.ts';

const PRUNE_INTERVAL_MS = 3_600_000;
/** Requests share the background thread, and get their turn between batches. */
const BATCH_SIZE = 20;

/** Returns the function that stops it, which resolves once the current batch is deleted. */
export function startPruning(trialService: TrialService, rule: PruneRule): () => Promise<void> {
  let isStopped = false;
  const prune = async (): Promise<void> => {
    const { deleted } = await trialService.parts.background.planPrune(rule);
    for (let offset = 0; offset < deleted.length && !isStopped; offset += BATCH_SIZE) {
      const batch = deleted.slice(offset, offset + BATCH_SIZE).map(({ trial }) => trial);
      await trialService.discard(batch.filter((trial) => trialService.findActiveJob(trial) === null));
    }
  };
  const logFailure = (error: Error): void => {
    process.stderr.write(
      `ordeal serve: cannot delete old trials, trying again in an hour: ${escapeToOneLine(error.message)}\n`,
    );
  };
  let currentPass = prune().catch(logFailure);
  const timer = setInterval(() => {
    currentPass = currentPass.then(prune).catch(logFailure);
  }, PRUNE_INTERVAL_MS);
  return () => {
    isStopped = true;
    clearInterval(timer);
    return currentPass;
  };
}
