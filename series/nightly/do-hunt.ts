/** Runs random trials for the rest of the night. Each failure is stored and shrunk. */

import { because } from '../../history/reasons/reason.ts';
import { NOTHING_MEASURED } from '../../history/store/night-records.ts';
import { duration } from '../../reports/times.ts';
import { NO_PEER_CONNECTED } from '../../reports/trial/coverage-words.ts';
import { count, plural } from '../../reports/wording.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { traitsOf } from '../../world/traits.ts';
import { cutoffAfter, GRACE_MS } from '../hunt/budget.ts';
import { runHunt } from '../hunt/driver.ts';
import { huntCommandOf } from '../hunt/hunt.ts';
import { localHunters } from '../hunt/hunters.ts';
import { DID_NOT_REPEAT, type KeepOptions, keepFinds, type SmallTrial } from '../hunt/keep-finds.ts';
import { describeOmissions, describeUntested } from '../hunt/untested.ts';
import { chooseWorlds, type HuntParts, NotRepeatable, notSimulated, partOf } from '../hunt/worlds.ts';
import { isCounted, nameOf, purposeOf, seedsFirst } from '../purposes.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { fingerprintOfReason } from './fingerprint.ts';
import { bareResult, type ItemContext, type ItemResult } from './item.ts';
import type { HuntItem } from './plan-item.ts';
import { resultOfTrial } from './trial-result.ts';

const SHRINK_MS = { simulator: 20_000, processes: 120_000 };
/** Time reserved for closing files after a hunt. */
const ENDING_MS = 500;
/** A simulated trial normally takes less than a second. It counts as hung if it runs this far past the hunt's deadline. */
const HANGING_MS = 14_000;

/** Returns a result for the hunt itself, followed by one for each failure that it found. */
export async function doHunt(item: HuntItem, doing: ItemContext): Promise<ItemResult[]> {
  const { runner, signal } = doing;
  const tally = new Tally({ asked: item.asked });
  const budgetMs = doing.budgetMs - ENDING_MS;
  const leftMs = (): number => Math.max(0, budgetMs - tally.effort.wallMs);
  const cutoff = cutoffAfter(budgetMs);
  const lateOrInterrupted = abortAfter(budgetMs + GRACE_MS, signal);
  const parts = await chooseWorlds(item.hunted, runner, {
    world: item.mayUseBothWorlds ? undefined : item.world,
    bugs: item.bugs,
    timeMs: item.timeMs,
    tally,
    signal: lateOrInterrupted,
  });
  const keeping = { ...doing, parts, tally, signal: lateOrInterrupted };
  const kept = new Map<TrialSummary, ItemResult>();
  const keepOne = async (find: TrialSummary): Promise<void> => {
    kept.set(find, await keep(find, item, { ...keeping, shrinkMs: Math.min(SHRINK_MS[find.world], leftMs()) }));
  };
  let mainSeeds = 1;
  await runHunt(parts, {
    from: item.seed,
    seedsMax: null,
    budgetMs,
    cutoff,
    tally,
    signal,
    hunters: doing.hunters ?? ((part) => localHunters(part, runner, () => leftMs() + HANGING_MS)),
    async afterFind() {
      for (const find of [...tally.finds.keys()].filter(isCounted))
        if (!kept.has(find) && kept.size < item.finds) await keepOne(find);
      return kept.size < item.finds;
    },
    onTrial({ seed, world }) {
      if (world === parts.main.world) mainSeeds = Math.max(mainSeeds, seed + 1 - item.seed);
    },
    onProgress: (part) =>
      doing.onProgress(`${plural(tally.trials, 'seed')}, ${plural(kept.size, 'find')}${describeUntested(part, tally)}`),
  });
  for (const find of tally.finds.keys()) if (!isCounted(find)) await keepOne(find);
  const finds = [...kept.values()];
  tally.interrupted = doing.signal.aborted;
  // Each violation is an item of its own, which has the fingerprint.
  const spoiled = tally.spoiled.toSorted(seedsFirst);
  const bad = spoiled.find(({ outcome }) => outcome === 'broken') ?? spoiled[0];
  const outcome = bad?.outcome ?? tally.outcome;
  const shown = bad?.bundle === undefined ? null : await keep(bad, item, { ...keeping, shrinkMs: 0 });
  const [untested] = outcome === 'vacuous' ? tally.untested : [];
  const reason = bad?.reasons[0] ?? (untested === undefined ? undefined : because('never-tested', { name: untested }));
  const { trials: seeds, operations, virtualNs } = tally;
  const own = {
    ...bareResult(item, outcome, describeHunt(parts, tally, finds.length, bad)),
    fingerprint: reason === undefined ? null : fingerprintOfReason(outcome, reason, item.system),
    ...tally.gaps.shared,
    trial: shown?.trial ?? null,
    report: shown?.report ?? null,
    again: huntCommandOf(parts.main, item.seed, mainSeeds),
    measures: {
      ...NOTHING_MEASURED,
      seeds,
      operations,
      virtualNs: traitsOf(parts.main).hasRealTime ? null : virtualNs,
    },
  };
  return [own, ...finds];
}

function describeHunt(parts: HuntParts, tally: Tally, finds: number, bad: TrialSummary | undefined): string {
  const { trials, outcome, outcomes, untested } = tally;
  const where =
    parts.onProcesses === undefined
      ? `${duration(tally.virtualNs)} ${traitsOf(parts.main).hasRealTime ? 'on processes' : 'of virtual time'}`
      : `${tally.onProcesses} of them on processes and the others simulated`;
  const found = finds === 0 ? 'no violation' : `${plural(finds, 'violation')}, listed separately`;
  const vacuous = outcomes.vacuous === 0 ? '' : `, ${outcomes.vacuous} inconclusive`;
  const clauses = [`${plural(trials, 'seed')}, ${where}: ${found}${vacuous}`];
  if (trials === 0 && !tally.interrupted) clauses.push('no trial ended within the budget');
  if (bad !== undefined) clauses.push(`${nameOf(bad)} ended ${bad.outcome}: ${bad.summary}`);
  if (outcome === 'vacuous' && untested.length > 0)
    clauses.push(`${untested.join(', ')} took effect in no trial that passed`);
  if (['pass', 'vacuous'].includes(outcome) && tally.peersConnected === false) clauses.push(NO_PEER_CONNECTED);
  if (outcome === 'pass')
    clauses.push(...describeOmissions(parts.main, tally).map((one) => one.replace(/ {2,}/, ': ')));
  if (parts.unsimulated !== undefined) clauses.push(notSimulated(parts.unsimulated));
  if (tally.interrupted) clauses.push('interrupted');
  return clauses.join('; ');
}

async function keep(find: TrialSummary, item: HuntItem, doing: ItemContext & KeepOptions): Promise<ItemResult> {
  const { seed, outcome, summary } = find;
  doing.onProgress(`shrinking ${nameOf(find)}`);
  const { kept, error } = await keepFinds([find], doing);
  const [whole] = kept;
  // The trials of planning all have the same seed, on every shard too.
  const number = [...doing.tally.finds.keys()].indexOf(find) + 1;
  const names = {
    id: isCounted(find) ? `hunt/s${seed}` : `hunt/s${item.seed}-${purposeOf(find)}-${number}`,
    title: `found by hunting, ${nameOf(find)}`,
    again: huntCommandOf(partOf(doing.parts, find), seed, 1),
  };
  if (whole === undefined) {
    if (error instanceof NotRepeatable) throw error;
    // The finding stands without its record.
    const fingerprint = fingerprintOfReason(outcome, because('other', { cause: summary }), item.system);
    return {
      ...bareResult(item, outcome, `${summary} (no record: ${error?.message ?? 'it was too large, or one of many'})`),
      ...names,
      seed,
      fingerprint,
    };
  }
  const result = resultOfTrial(names, (whole.small ?? whole).trial, doing);
  return {
    ...result,
    sentence: [
      result.sentence,
      whole.small === null ? [] : describeShrinking(whole.small),
      whole.small?.scenario?.slice(0, 1000) ?? [],
      whole.repeats ? [] : `But ${DID_NOT_REPEAT}.`,
    ]
      .flat()
      .join(' '),
    seed,
    // The hunt's own result already counts this trial's operations.
    measures: { ...result.measures, seeds: 0, operations: 0 },
  };
}

function describeShrinking({ before, after, change }: SmallTrial): string {
  return `Shrunk from ${count(before.operations)} to ${plural(after.operations, 'operation')}${change === null ? '' : `; ${change}`}.`;
}
