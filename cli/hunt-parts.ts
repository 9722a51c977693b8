/** Runs the seeds of a hunt, here or on a queue, and shows its progress. */

import { type Hunt, type HuntLimits, localHunters, runHunt } from '../series/hunt/hunt.ts';
import { describeUntested } from '../series/hunt/untested.ts';
import { type HuntParts, PROCESS_SHARE } from '../series/hunt/worlds.ts';
import type { Sender } from '../series/queue/sender.ts';
import type { Runner } from '../series/runner.ts';
import type { Tally } from '../series/tally.ts';
import { describeProgress, describeRest, type HuntFlags } from './hunt-output.ts';
import { complain } from './print.ts';
import { passingLine } from './progress.ts';

export interface Hunting {
  readonly flags: HuntFlags;
  readonly runner: Runner;
  readonly signal: AbortSignal;
  readonly cutoff: AbortSignal;
  readonly tally: Tally;
  /** Gets the queues that were used. The caller closes them once the finds are stored. */
  readonly senders: Sender[];
}

type Share = Pick<HuntLimits, 'from' | 'seedsMax'> & { readonly budgetMs: number | null };

/** If planning has used up the budget, the first trials may still begin. */
const BUDGET_LEFT_MIN_MS = 1000;

/** Real processes come last, so that a failure that both worlds can show is found where it repeats exactly. */
export async function runParts({ main, onProcesses }: HuntParts, hunting: Hunting): Promise<void> {
  const { flags, tally, signal } = hunting;
  const { seed: from, seeds = null, budget = null } = flags;
  const leftMs = (share = 1): number | null =>
    budget === null ? null : share * Math.max(budget - tally.effort.wallMs, Math.min(budget, BUDGET_LEFT_MIN_MS));
  if (onProcesses === undefined) return runPart(main, { from, seedsMax: seeds, budgetMs: leftMs() }, hunting);
  const realSeeds = seeds === null ? null : Math.min(seeds - 1, Math.ceil(seeds * PROCESS_SHARE.ofSeeds));
  const simulated = {
    from,
    seedsMax: seeds === null ? null : seeds - (realSeeds ?? 0),
    budgetMs: leftMs(1 - PROCESS_SHARE.ofTime),
  };
  await runPart(main, simulated, hunting);
  // A program that ran away in the simulator must not get the real machine.
  if (signal.aborted || realSeeds === 0 || tally.outcomes.broken > 0 || (tally.finds.size > 0 && !flags.keepGoing))
    return;
  await runPart(
    onProcesses,
    { from: from + (simulated.seedsMax ?? tally.trials), seedsMax: realSeeds, budgetMs: leftMs() },
    hunting,
  );
}

async function runPart(hunt: Hunt, share: Share, hunting: Hunting): Promise<void> {
  const { flags, runner, signal, cutoff, tally, senders } = hunting;
  // A plan that was cut short is incomplete, and must not reach a queue.
  if (cutoff.aborted) return;
  const { bugs, plan } = hunt;
  const { queue: url, keepGoing = false, seeds: seedsMax = null, budget: budgetMs = null } = flags;
  const limits = { ...share, keepGoing, cutoff };
  const line = passingLine(process.stderr, flags.quiet === true);
  const tell = (text: string): void => {
    line.clear();
    complain(text);
  };
  const queued =
    url === undefined ? null : await (await import('../series/queue/hunt.ts')).queueHunt(hunt, limits, { url, tell });
  if (queued !== null) {
    senders.push(queued.sender);
    runner.inTurn = queued.sender.inTurn;
  }
  const progress = (): string => {
    const counts = `${bugs.length === 0 ? '' : `${bugs.join(', ')}: `}${describeProgress(tally)}`;
    if (queued !== null)
      return `${queued.sender.status}; ${describeRest(tally, { ...share, seedsMax, budgetMs })}; ${counts}`;
    return plan === undefined ? counts : `${counts}; up to ${runner.capacity('processes')} at once`;
  };
  await runHunt(hunt, queued ?? localHunters(hunt, runner), {
    ...limits,
    tally,
    signal,
    onProgress: () => line.show(() => progress() + describeUntested(hunt, tally)),
  });
  line.clear();
  await queued?.sender.withdraw();
}
