/** Derives a night's overall outcome. A night cannot pass if any item was skipped. */

import { join } from 'node:path';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../../history/outcome.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { ordealCommand, WITHOUT_NPX_HINT } from '../../runtime/shell-quoting.ts';
import { count, listed, plural, shortened } from '../wording.ts';

/**
 * An item that did not run counts as unknown. A canary that did not run counts as broken, since the night then proves
 * nothing.
 */
export function outcomeOfItem({ outcome, kind }: NightlyItem): TrialOutcome {
  return outcome ?? (kind === 'canary' ? 'broken' : 'unknown');
}

/** What an item adds to its night's outcome. */
export const effectOnNight = (item: NightlyItem): TrialOutcome => (item.isExpected ? 'pass' : outcomeOfItem(item));

/** Returns the worst outcome of any item. A night that has neither trials nor a hunt cannot pass. */
export function outcomeOfNight({ items }: NightlyRun): TrialOutcome {
  const outcomes = items.map(effectOnNight);
  if (!items.some(({ kind }) => kind === 'trial' || kind === 'hunt')) outcomes.push('vacuous');
  return worstOf(outcomes);
}

export function exitCodeOfNight(night: NightlyRun): number {
  return night.interrupted ? EXIT_INTERRUPTED : exitCodeOf(outcomeOfNight(night));
}

/** The items to count. A hunt that failed through its finds is left out, because each find is an item of its own. */
export function countedItems<T extends Pick<NightlyItem, 'id' | 'outcome' | 'fingerprint'>>(items: readonly T[]): T[] {
  return items.filter(
    ({ id, outcome, fingerprint }) => id !== 'hunt' || outcome !== 'violation' || fingerprint !== null,
  );
}

export type Tally = { readonly [outcome in TrialOutcome | 'not-run']: number };

export function tallyOf(items: readonly NightlyItem[]): Tally {
  const tally = { pass: 0, violation: 0, unknown: 0, vacuous: 0, broken: 0, 'not-run': 0 };
  for (const { outcome } of countedItems(items)) tally[outcome ?? 'not-run']++;
  return tally;
}

/** How many skipped items the sentence names; the rest are only counted. */
const NAMED_MAX = 3;

/** Summarises a night, problems first: "Night of 2026-11-21: 2 violations. 17 of 18 checks ran; not run: …". */
export const sentenceOfNight = (night: NightlyRun): string => sentencesOfNight(night).join(' ');

/** The result, and then how much of the night ran. */
export function sentencesOfNight(night: NightlyRun): readonly [result: string, ...extent: string[]] {
  const { items } = night;
  const tally = tallyOf(items);
  const part = night.shard === null ? '' : ` (part ${night.shard.index} of ${night.shard.count})`;
  const which = `Night of ${night.date}${part}`;
  if (items.length === 0) return [`${which}: there was nothing to run.`];
  const missed = items.filter((item) => item.kind === 'canary' && item.outcome === 'broken').length;
  const expected = countedItems(items).filter(({ isExpected }) => isExpected).length;
  const found = [
    ...(tally.violation > expected ? [plural(tally.violation - expected, 'violation')] : []),
    ...(expected > 0 ? [plural(expected, 'expected violation')] : []),
    ...(missed > 0 ? [`${missed === 1 ? '1 canary' : `${missed} canaries`} not caught, so don’t trust a pass`] : []),
    ...(tally.broken > missed ? [`${tally.broken - missed} broken`] : []),
    ...(tally.unknown > 0 ? [`${tally.unknown} undecided`] : []),
    ...(tally.vacuous > 0 ? [`${tally.vacuous} inconclusive`] : []),
  ];
  const operations = items.reduce((sum, { measures }) => sum + measures.operations, 0);
  const result = found.length > 0 ? listed(found) : `no inconsistency found in ${plural(operations, 'operation')}`;
  const state = night.interrupted ? 'Interrupted: ' : night.endedAt === null ? 'Still running: ' : '';
  const left = items.filter(({ outcome }) => outcome === null);
  const { unplanned = [] } = night;
  const notes = [
    ...(unplanned.length === 0 ? [] : [`The budget had no room for ${someOf(unplanned)}.`]),
    ...stillOpen(night),
  ]
    .map((note) => ` ${note}`)
    .join('');
  if (left.length === 0) return [`${which}: ${result}.`, `${state}${plural(items.length, 'check')} ran.${notes}`];
  const ran = `${count(items.length - left.length)} of ${plural(items.length, 'check')} ran`;
  return [`${which}: ${result}.`, `${state}${ran}; not run: ${someOf(left.map(({ id }) => id))}.${notes}`];
}

function stillOpen({ replays = [], items }: NightlyRun): string[] {
  const seen = new Set(items.map(({ fingerprint }) => fingerprint?.id));
  const open = replays.filter(({ failure, isGone }) => !isGone && !seen.has(failure)).length;
  return open === 0 ? [] : [`${plural(open, 'earlier failure')} may still be there.`];
}

function someOf(ids: readonly string[]): string {
  const names = ids.slice(0, NAMED_MAX).map((id) => shortened(id, 80));
  return listed(ids.length > NAMED_MAX ? [...names, `${ids.length - NAMED_MAX} more`] : names);
}

/** Explains the commands that repeat a night's failures. */
export const WHERE_TO_REPEAT = [
  'Run the commands in the tested project. A path that begins with “bundles/” or “shards/” starts in the folder of this night’s index.html.',
  'With “logs” in place of “repro”, a command prints the nodes’ logs.',
  WITHOUT_NPX_HINT,
].join(' ');

/** An item's command for a reader to whom the night's results are in `folder`. */
export function againFrom(folder: string, { again, bundle }: NightlyItem): string | null {
  if (again === null || bundle === null) return again;
  return again.replace(ordealCommand('repro', bundle), () => ordealCommand('repro', join(folder, bundle)));
}

/** Builds the command that repeats the night. It gives the same plan as long as the configuration has not changed. */
export function repeatOfNight({ date, shard, budgetMs, bugs, config, system, node, workload }: NightlyRun): string {
  // A shard's budget was rounded to milliseconds, so round the total to a tenth of a second.
  const seconds = Math.round((budgetMs * (shard?.count ?? 1)) / 100) / 10;
  // If no shard's results arrived, the budget is unknown.
  const budget = seconds === 0 ? [] : ['--budget', seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`];
  const part = shard === null ? [] : ['--shard', `${shard.index}/${shard.count}`];
  const from = config === null ? [] : ['--config', config];
  const own = Object.entries({ system, node, workload }).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}`, value],
  );
  const planted = bugs.length === 0 ? [] : ['--bug', bugs.join()];
  return ordealCommand('nightly', ...from, ...own, '--seed-of', date, ...budget, ...part, ...planted);
}
