/** Deletes old trials when the service starts, and then every hour. */

import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import type { PruneRule } from '../series/prune.ts';
import type { TrialService } from './trial-service.ts';

const EVERY_MS = 3_600_000;
/** Requests share the background thread, and get their turn between batches. */
const BATCH = 20;

/** Returns the function that stops it, which resolves once the current batch is deleted. */
export function startPruning(trialService: TrialService, rule: PruneRule): () => Promise<void> {
  let isStopped = false;
  const prune = async (): Promise<void> => {
    const { deleted } = await trialService.parts.background.planPrune(rule);
    for (let at = 0; at < deleted.length && !isStopped; at += BATCH) {
      const batch = deleted.slice(at, at + BATCH).map(({ trial }) => trial);
      await trialService.discard(batch.filter((trial) => trialService.activeJob(trial) === null));
    }
  };
  const failed = (error: Error): void => {
    process.stderr.write(
      `ordeal serve: cannot delete old trials, trying again in an hour: ${escapeToOneLine(error.message)}\n`,
    );
  };
  let latest = prune().catch(failed);
  const timer = setInterval(() => {
    latest = latest.then(prune).catch(failed);
  }, EVERY_MS);
  return () => {
    isStopped = true;
    clearInterval(timer);
    return latest;
  };
}
