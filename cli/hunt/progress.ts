/** Runs the trials of `ordeal hunt`, on this machine or through a Redis queue of workers, and shows a progress line. */

import { runHunt } from '../../series/hunt/driver.ts';
import type { Hunt } from '../../series/hunt/hunt.ts';
import type { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { createLocalExecutor } from '../../series/hunt/seed-executor.ts';
import { describeUntested } from '../../series/hunt/untested.ts';
import type { HuntParts } from '../../series/hunt/worlds.ts';
import type { Sender } from '../../series/queue/sender.ts';
import type { Runner } from '../../series/runner.ts';
import type { FollowUp } from '../../series/series.ts';
import { isSimulated } from '../../world/name.ts';
import { printProblem } from '../output/print.ts';
import { createStatusLine } from '../output/progress.ts';
import { describeProgress, describeRemainingWork, type HuntFlags } from './output.ts';

export interface HuntCommandContext {
  readonly flags: HuntFlags;
  readonly runner: Runner;
  /** Aborted when the user interrupts the command. */
  readonly signal: AbortSignal;
  /** Aborted to stop the trials that outlast the time budget. */
  readonly cutoff: AbortSignal;
  readonly tally: HuntTally;
  /** Collects the queue connections that the hunt opens. The caller closes them once the violations are stored. */
  readonly senders: Sender[];
}

export async function huntWithProgress(parts: HuntParts, context: HuntCommandContext, keeper: FollowUp): Promise<void> {
  const { flags, runner, signal, cutoff, tally, senders } = context;
  const { queue: url, keepGoing = false, seed: from, seeds: seedsMax = null, budget: budgetMs = null } = flags;
  const limits = { from, seedsMax, budgetMs, keepGoing, signal, cutoff, tally };
  const line = createStatusLine(process.stderr, flags);
  const notify = (text: string): void => {
    line.clear();
    printProblem(text);
  };
  const describeStatus = (hunt: Hunt): string => {
    const counts = `${hunt.bugs.length === 0 ? '' : `${hunt.bugs.join(', ')}: `}${describeProgress(tally)}`;
    const sender = senders.at(-1);
    if (sender !== undefined) return `${sender.status}; ${describeRemainingWork(tally, limits)}; ${counts}`;
    return isSimulated(hunt) ? counts : `${counts}; up to ${runner.capacity(hunt.world)} at once`;
  };
  // Without --keep-going, the result follows the first violation at once.
  const getState = () => (keepGoing && tally.finds.size > 0 ? 'failing' : undefined);
  await runHunt(parts, {
    ...limits,
    followUp: keepGoing ? keeper : undefined,
    findsCanWait: seedsMax === null,
    async createExecutor(hunt, share) {
      if (url === undefined) return createLocalExecutor(hunt, runner);
      const { queueHunt } = await import('../../series/queue/hunt.ts');
      const queued = await queueHunt(hunt, { ...share, keepGoing }, { url, notify });
      senders.push(queued.sender);
      runner.runExclusively = queued.sender.runExclusively;
      return queued;
    },
    onProgress(hunt) {
      if (keeper.backlog === 0) line.show(() => describeStatus(hunt) + describeUntested(hunt, tally), getState());
    },
  }).finally(line.clear);
}
