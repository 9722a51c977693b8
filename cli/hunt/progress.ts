/** Runs the seeds of a hunt, here or on a queue, and shows its progress. */

import { runHunt } from '../../series/hunt/driver.ts';
import type { Hunt } from '../../series/hunt/hunt.ts';
import { createLocalExecutor } from '../../series/hunt/seed-executor.ts';
import { describeUntested } from '../../series/hunt/untested.ts';
import type { HuntParts } from '../../series/hunt/worlds.ts';
import type { Sender } from '../../series/queue/sender.ts';
import type { Runner } from '../../series/runner.ts';
import type { Tally } from '../../series/tally.ts';
import { traitsOf } from '../../world/traits.ts';
import { complain } from '../output/print.ts';
import { passingLine } from '../output/progress.ts';
import { describeProgress, describeRest, type HuntFlags } from './output.ts';

export interface Hunting {
  readonly flags: HuntFlags;
  readonly runner: Runner;
  readonly signal: AbortSignal;
  readonly cutoff: AbortSignal;
  readonly tally: Tally;
  /** Gets the queues that were used. The caller closes them once the finds are stored. */
  readonly senders: Sender[];
}

export async function huntWithProgress(parts: HuntParts, hunting: Hunting): Promise<void> {
  const { flags, runner, signal, cutoff, tally, senders } = hunting;
  const { queue: url, keepGoing = false, seed: from, seeds: seedsMax = null, budget: budgetMs = null } = flags;
  const limits = { from, seedsMax, budgetMs, keepGoing, signal, cutoff, tally };
  const line = passingLine(process.stderr, flags.quiet === true);
  const tell = (text: string): void => {
    line.clear();
    complain(text);
  };
  const progress = (hunt: Hunt): string => {
    const counts = `${hunt.bugs.length === 0 ? '' : `${hunt.bugs.join(', ')}: `}${describeProgress(tally)}`;
    const sender = senders.at(-1);
    if (sender !== undefined) return `${sender.status}; ${describeRest(tally, limits)}; ${counts}`;
    return traitsOf(hunt).isSelfContained ? counts : `${counts}; up to ${runner.capacity(hunt.world)} at once`;
  };
  await runHunt(parts, {
    ...limits,
    async hunters(hunt, share) {
      if (url === undefined) return createLocalExecutor(hunt, runner);
      const { queueHunt } = await import('../../series/queue/hunt.ts');
      const queued = await queueHunt(hunt, { ...share, keepGoing }, { url, notify: tell });
      senders.push(queued.sender);
      runner.inTurn = queued.sender.inTurn;
      return queued;
    },
    onProgress: (hunt) => line.show(() => progress(hunt) + describeUntested(hunt, tally)),
  });
  line.clear();
}
