/** Runs random trials for the rest of the night. Each failure is stored and shrunk. */

import { reasonFor } from '../../history/reasons/reason.ts';
import { NOTHING_MEASURED } from '../../history/store/night-records.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { duration } from '../../reports/times.ts';
import { plural } from '../../reports/wording.ts';
import { ordealCommand } from '../../runtime/shell-word.ts';
import { storedVerdict } from '../../trial/stored.ts';
import { type Hunters, type HuntOptions, hunt, outcomeOfHunt } from '../hunt/hunt.ts';
import { keepFinds } from '../hunt/keep-finds.ts';
import { planHunt } from '../hunt/processes/plan.ts';
import type { HuntTask, SeedFinding } from '../hunt/task.ts';
import { fingerprintOfReason } from './fingerprint.ts';
import type { ItemContext } from './item-context.ts';
import type { HuntItem } from './plan.ts';
import { resultOfTrial, targetWords } from './trial-result.ts';
import type { ItemResult } from './worker-messages.ts';

const VIRTUAL_MS = 5000;
const SHRINK_MS = { simulator: 20_000, processes: 120_000 };
/** Time reserved for closing files after a hunt. */
const ENDING_MS = 500;
/** Trials on processes that are under way at the deadline get this long to finish. */
const FINISHING_MS = 5000;
/** A simulated batch normally takes a second or two. It counts as hung if it runs this far past the hunt's deadline. */
const HANGING_MS = 10_000;

/** Returns a result for the hunt itself, followed by one for each failure that it found. */
export async function doHunt(item: HuntItem, doing: ItemContext): Promise<ItemResult[]> {
  const deadline = performance.now() + doing.budgetMs - ENDING_MS;
  const outcomes = { pass: 0, violation: 0, unknown: 0, vacuous: 0, broken: 0 };
  const spoiled: SeedFinding[] = [];
  const finds: ItemResult[] = [];
  let [from, seeds, operations, virtualNs] = [item.seed, 0, 0, 0];
  const left = (): number => deadline - performance.now();
  const isSimulated = item.world === 'simulator';
  const overdue = new AbortController();
  if (!isSimulated) setTimeout(() => overdue.abort(), left() + FINISHING_MS).unref();
  const signal = AbortSignal.any([doing.signal, overdue.signal]);
  const plan = isSimulated
    ? undefined
    : await planHunt(item.hunted, doing.hunters().pool, { timeMs: item.timeMs, signal });
  while (left() > 0 && finds.length < item.finds && !doing.signal.aborted) {
    const result = await (isSimulated ? huntWatched : hunt)(doing.hunters(), {
      plan,
      hunted: item.hunted,
      bugs: item.bugs,
      from,
      seedsMax: null,
      budgetMs: left(),
      timeMs: item.timeMs ?? VIRTUAL_MS,
      keepGoing: false,
      signal,
      onProgress: (totals) =>
        doing.progress(`${plural(seeds + totals.seeds, 'seed')}, ${plural(finds.length, 'find')}`),
    });
    operations += result.operations;
    virtualNs += result.virtualNs;
    for (const [outcome, count] of Object.entries(result.outcomes)) outcomes[outcome as TrialOutcome] += count;
    spoiled.push(...result.spoiled);
    const [find] = result.finds;
    seeds += result.seeds;
    if (find === undefined) break;
    finds.push(await keep(find, item, { ...doing, signal }, Math.min(SHRINK_MS[item.world], left())));
    from = result.next;
  }
  const outcome = outcomeOf(outcomes, finds.length, doing.signal.aborted);
  const bad = outcome === 'pass' ? undefined : spoiled.find((one) => one.outcome === outcome);
  const shown = bad?.bundle === undefined ? null : await keep(bad, item, doing, 0);
  const sentence =
    `${plural(seeds, 'seed')}, ${duration(virtualNs)} ${isSimulated ? 'of virtual time' : 'on processes'}: ${finds.length === 0 ? 'no violation' : `no violation besides the ${finds.length} listed separately`}` +
    (outcomes.vacuous === 0
      ? ''
      : `, ${outcomes.vacuous} ${isSimulated ? 'seeds in which some fault had no effect' : 'inconclusive'}`) +
    (bad === undefined ? '' : `; seed ${bad.seed} ended ${bad.outcome}: ${bad.summary}`) +
    (doing.signal.aborted ? '; interrupted' : '');
  return [
    {
      id: item.id,
      title: item.title,
      outcome,
      sentence,
      fingerprint:
        bad === undefined ? null : fingerprintOfReason(bad.outcome, bad.reason ?? reasonFor(bad.summary), item.system),
      trial: shown?.trial ?? null,
      seed: item.seed,
      report: shown?.report ?? null,
      bundle: null,
      again: huntCommand(item, item.seed, Math.max(1, seeds)),
      measures: { ...NOTHING_MEASURED, seeds, operations, virtualNs: isSimulated ? virtualNs : null },
    },
    ...finds,
  ];
}

/** Like `hunt`, but if a batch hangs, rejects with an error that names its seeds. */
function huntWatched(hunters: Hunters, options: HuntOptions & { readonly budgetMs: number }): ReturnType<typeof hunt> {
  const out = new Set<HuntTask>();
  const watched: Hunters = {
    ...hunters,
    run: (task, signals) => {
      out.add(task);
      return hunters.run(task, signals).finally(() => out.delete(task));
    },
  };
  return new Promise((resolve, reject) => {
    const giveUp = (): void => {
      const seeds = [...out].map(({ from, count }) => `${from} to ${from + count - 1}`);
      reject(new Error(`one of the seeds ${seeds.join(' or ')} does not come to an end`));
    };
    const timer = setTimeout(giveUp, options.budgetMs + HANGING_MS);
    hunt(watched, options)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

/** The hunt's own outcome ignores violations, because each is reported as a separate item. */
function outcomeOf(
  outcomes: { readonly [outcome in TrialOutcome]: number },
  finds: number,
  interrupted: boolean,
): TrialOutcome {
  const rest = outcomeOfHunt({ outcomes: { ...outcomes, violation: 0 } });
  if (rest === 'vacuous' && finds > 0) return 'pass';
  return rest === 'vacuous' && interrupted ? 'unknown' : rest;
}

async function keep(find: SeedFinding, item: HuntItem, doing: ItemContext, shrinkMs: number): Promise<ItemResult> {
  const { store, progress, signal } = doing;
  const { pool } = doing.hunters();
  progress(`shrinking seed ${find.seed}`);
  const stored = await keepFinds([find], { ...item, timeMs: item.timeMs ?? VIRTUAL_MS, store, pool, shrinkMs, signal });
  const [whole] = stored.kept;
  if (whole === undefined)
    throw stored.error ?? new Error(`seed ${find.seed} failed, but left no record: ${find.summary}`);
  const { trial } = whole.small ?? whole;
  const kept = { ...trial, verdict: storedVerdict(store.getTrial(trial.id)) };
  const again = huntCommand(item, find.seed, 1);
  const result = resultOfTrial(
    { id: `hunt/s${find.seed}`, title: `found by hunting, seed ${find.seed}`, again },
    kept,
    doing,
  );
  return {
    ...result,
    sentence: [result.sentence, whole.small?.scenario?.slice(0, 1000) ?? []].flat().join(' '),
    seed: find.seed,
    // The hunt's own result already counts this trial's operations.
    measures: { ...result.measures, seeds: 0, operations: 0 },
  };
}

function huntCommand({ hunted, world, bugs, timeMs }: HuntItem, from: number, seeds: number): string {
  const bug = bugs.length === 0 ? [] : ['--bug', bugs.join()];
  return ordealCommand(
    'hunt',
    ...targetWords(hunted),
    '--world',
    world,
    '--from',
    from,
    '--seeds',
    seeds,
    ...(timeMs === null ? [] : ['--time', `${timeMs}ms`]),
    ...bug,
  );
}
