/** Runs random trials for the rest of the night. Each failure is stored and shrunk. */

import { because } from '../../history/reasons/reason.ts';
import { NOTHING_MEASURED } from '../../history/store/night-records.ts';
import { duration } from '../../reports/times.ts';
import { NO_PEER_CONNECTED, neverAnswered } from '../../reports/trial/coverage-words.ts';
import { count, plural } from '../../reports/wording.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { GRACE_MS } from '../hunt/budget.ts';
import { type Hunt, huntCommandOf, localHunters, runHunt } from '../hunt/hunt.ts';
import { DID_NOT_REPEAT, keepFinds, type SmallTrial } from '../hunt/keep-finds.ts';
import { describeUntested } from '../hunt/untested.ts';
import { chooseWorlds, NotRepeatable, notSimulated, PROCESS_SHARE } from '../hunt/worlds.ts';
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
  const { runner } = doing;
  const deadline = performance.now() + doing.budgetMs - ENDING_MS;
  const left = (): number => deadline - performance.now();
  const late = abortAfter(left() + GRACE_MS);
  const lateOrInterrupted = abortAfter(left() + GRACE_MS, doing.signal);
  const world = item.mayUseBothWorlds ? undefined : item.world;
  const parts = await chooseWorlds(item.hunted, runner, {
    world,
    bugs: item.bugs,
    timeMs: item.timeMs,
    signal: lateOrInterrupted,
  });
  const { main: hunt, onProcesses, unsimulated } = parts;
  const isSimulated = hunt.plan === undefined;
  const tally = new Tally({ asked: item.asked });
  const finds: ItemResult[] = [];
  let next = item.seed;
  /** Hunts until only `reservedMs` are left. */
  const run = async (part: Hunt, reservedMs: number): Promise<void> => {
    const cutoff = part.plan === undefined && doing.hunters === undefined ? undefined : late;
    const signal = cutoff === undefined ? doing.signal : lateOrInterrupted;
    const hunters = doing.hunters?.(part) ?? localHunters(part, runner, () => Math.max(0, left()) + HANGING_MS);
    while (left() > reservedMs && finds.length < item.finds && !signal.aborted) {
      const known = tally.finds.size;
      await runHunt(part, hunters, {
        from: next,
        seedsMax: null,
        budgetMs: left() - reservedMs,
        cutoff,
        tally,
        signal: doing.signal,
        onTrial: ({ seed }) => {
          next = Math.max(next, seed + 1);
        },
        onProgress: () =>
          doing.onProgress(
            `${plural(tally.trials, 'seed')}, ${plural(finds.length, 'find')}${describeUntested(part, tally)}`,
          ),
      });
      const find = [...tally.finds.keys()][known];
      if (find === undefined) break;
      const shrinkMs = Math.min(SHRINK_MS[part.plan === undefined ? 'simulator' : 'processes'], left());
      finds.push(await keep(find, part, item, { ...doing, signal }, shrinkMs));
    }
  };
  await run(hunt, onProcesses === undefined ? 0 : left() * PROCESS_SHARE.ofTime);
  const mainSeeds = Math.max(1, next - item.seed);
  if (onProcesses !== undefined && tally.outcomes.broken === 0) await run(onProcesses, 0);
  tally.interrupted = doing.signal.aborted;
  // Each violation is an item of its own, which has the fingerprint.
  const bad = tally.spoiled.find(({ outcome }) => outcome === 'broken') ?? tally.spoiled[0];
  const outcome = bad?.outcome ?? (finds.length > 0 ? 'violation' : tally.outcome);
  const shown = bad?.bundle === undefined ? null : await keep(bad, onProcesses ?? hunt, item, doing, 0);
  const [untested] = outcome === 'vacuous' ? tally.untested : [];
  const reason = bad?.reasons[0] ?? (untested === undefined ? undefined : because('never-tested', { name: untested }));
  const { trials: seeds, operations, virtualNs, outcomes } = tally;
  const where =
    onProcesses === undefined
      ? `${duration(virtualNs)} ${isSimulated ? 'of virtual time' : 'on processes'}`
      : `${tally.onProcesses} of them on processes and the others simulated`;
  const sentence =
    `${plural(seeds, 'seed')}, ${where}: ${finds.length === 0 ? 'no violation' : `${plural(finds.length, 'violation')}, listed separately`}` +
    (seeds === 0 && !tally.interrupted ? '; no trial ended within the budget' : '') +
    (outcomes.vacuous === 0 ? '' : `, ${outcomes.vacuous} inconclusive`) +
    (bad === undefined ? '' : `; seed ${bad.seed} ended ${bad.outcome}: ${bad.summary}`) +
    (untested === undefined ? '' : `; ${tally.untested.join(', ')} took effect in no trial that passed`) +
    (['pass', 'vacuous'].includes(outcome) && tally.peersConnected === false ? `; ${NO_PEER_CONNECTED}` : '') +
    (outcome === 'pass' && tally.silentNodes?.length ? `; ${neverAnswered(tally.silentNodes)}` : '') +
    (unsimulated === undefined ? '' : `; ${notSimulated(unsimulated)}`) +
    (tally.interrupted ? '; interrupted' : '');
  const own = {
    ...bareResult(item, outcome, sentence),
    fingerprint: reason === undefined ? null : fingerprintOfReason(outcome, reason, item.system),
    trial: shown?.trial ?? null,
    report: shown?.report ?? null,
    again: huntCommandOf(hunt, item.seed, mainSeeds),
    measures: { ...NOTHING_MEASURED, seeds, operations, virtualNs: isSimulated ? virtualNs : null },
  };
  return [own, ...finds];
}

async function keep(
  find: TrialSummary,
  hunt: Hunt,
  item: HuntItem,
  doing: ItemContext,
  shrinkMs: number,
): Promise<ItemResult> {
  const { seed, outcome, summary } = find;
  doing.onProgress(`shrinking seed ${seed}`);
  const { kept, error } = await keepFinds([find], { ...hunt, ...doing, shrinkMs });
  const [whole] = kept;
  const names = { id: `hunt/s${seed}`, title: `found by hunting, seed ${seed}`, again: huntCommandOf(hunt, seed, 1) };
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
