/**
 * Derives a nightly run's outcome, exit code and headline from its items (trials and other checks), and builds the
 * commands that reproduce it. A run cannot pass if any item was skipped.
 */

import { join } from 'node:path';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../../history/outcome.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { ordealCommand, WITHOUT_NPX_HINT } from '../../runtime/shell-quoting.ts';
import { formatCount, joinWithAnd, pluralize, truncate } from '../wording.ts';

/**
 * An item that did not run counts as unknown. A canary (a known bug that must be caught) that did not run counts as
 * broken, since nothing then shows that the checker works.
 */
export function outcomeOfItem({ outcome, kind }: NightlyItem): TrialOutcome {
  return outcome ?? (kind === 'canary' ? 'broken' : 'unknown');
}

/** The outcome that an item contributes to its run. An expected failure counts as a pass. */
export const effectiveOutcomeOf = (item: NightlyItem): TrialOutcome => (item.isExpected ? 'pass' : outcomeOfItem(item));

/** Returns the worst outcome of any item. A run that has neither trials nor a hunt cannot pass. */
export function nightlyOutcomeOf({ items }: NightlyRun): TrialOutcome {
  const outcomes = items.map(effectiveOutcomeOf);
  if (!items.some(({ kind }) => kind === 'trial' || kind === 'hunt')) outcomes.push('vacuous');
  return worstOf(outcomes);
}

export function nightlyExitCodeOf(run: NightlyRun): number {
  return run.interrupted ? EXIT_INTERRUPTED : exitCodeOf(nightlyOutcomeOf(run));
}

/** Matches the only hunt or one of several, but not their finds, such as "hunt/s7". */
const HUNT_ID = /^hunt(-\w+)?$/;

/**
 * The items to count. A hunt (a random search) that found violations is left out, because each is an item of its own.
 */
export function selectCountedItems<T extends Pick<NightlyItem, 'id' | 'outcome' | 'fingerprint'>>(
  items: readonly T[],
): T[] {
  return items.filter(
    ({ id, outcome, fingerprint }) => !HUNT_ID.test(id) || outcome !== 'violation' || fingerprint !== null,
  );
}

export type ItemTally = { readonly [outcome in TrialOutcome | 'not-run']: number };

export function tallyItems(items: readonly NightlyItem[]): ItemTally {
  const tally = { pass: 0, violation: 0, unknown: 0, vacuous: 0, broken: 0, 'not-run': 0 };
  for (const { outcome } of selectCountedItems(items)) tally[outcome ?? 'not-run']++;
  return tally;
}

/** How many skipped items the sentence names; the rest are only counted. */
const NAMED_MAX = 3;

/** Summarises a run, problems first: "Night of 2026-11-21: 2 violations. 17 of 18 checks ran; not run: …". */
export const describeNightlyRun = (run: NightlyRun): string => buildNightlySentences(run).join(' ');

/** Returns a sentence with the result, followed by how many of the checks ran. */
export function buildNightlySentences(run: NightlyRun): readonly [result: string, ...extent: string[]] {
  const { items } = run;
  const tally = tallyItems(items);
  const shardNote = run.shard === null ? '' : ` (part ${run.shard.index} of ${run.shard.count})`;
  const title = `Night of ${run.date}${shardNote}`;
  if (items.length === 0) return [`${title}: there was nothing to run.`];
  const missedCanaries = items.filter((item) => item.kind === 'canary' && item.outcome === 'broken').length;
  const expected = selectCountedItems(items).filter(({ isExpected }) => isExpected).length;
  const problems = [
    ...(tally.violation > expected ? [pluralize(tally.violation - expected, 'violation')] : []),
    ...(expected > 0 ? [pluralize(expected, 'expected violation')] : []),
    ...(missedCanaries > 0
      ? [`${missedCanaries === 1 ? '1 canary' : `${missedCanaries} canaries`} not caught, so don’t trust a pass`]
      : []),
    ...(tally.broken > missedCanaries ? [`${tally.broken - missedCanaries} broken`] : []),
    ...(tally.unknown > 0 ? [`${tally.unknown} undecided`] : []),
    ...(tally.vacuous > 0 ? [`${tally.vacuous} inconclusive`] : []),
  ];
  const operations = items.reduce((sum, { measures }) => sum + measures.operations, 0);
  const result =
    problems.length > 0 ? joinWithAnd(problems) : `no inconsistency found in ${pluralize(operations, 'operation')}`;
  const state = run.interrupted ? 'Interrupted: ' : run.endedAt === null ? 'Still running: ' : '';
  const skipped = items.filter(({ outcome }) => outcome === null);
  const { unplanned = [] } = run;
  const notes = [
    ...(unplanned.length === 0 ? [] : [`The budget had no room for ${listFirstIds(unplanned)}.`]),
    ...describeOpenFailures(run),
  ]
    .map((note) => ` ${note}`)
    .join('');
  if (skipped.length === 0) return [`${title}: ${result}.`, `${state}${pluralize(items.length, 'check')} ran.${notes}`];
  const ran = `${formatCount(items.length - skipped.length)} of ${pluralize(items.length, 'check')} ran`;
  return [`${title}: ${result}.`, `${state}${ran}; not run: ${listFirstIds(skipped.map(({ id }) => id))}.${notes}`];
}

/**
 * Counts the earlier failures whose trials were replayed in this run, and that neither recurred nor were shown to be
 * gone.
 */
function describeOpenFailures({ replays = [], items }: NightlyRun): string[] {
  const seen = new Set(items.map(({ fingerprint }) => fingerprint?.id));
  const unresolvedCount = replays.filter(({ failure, isGone }) => !isGone && !seen.has(failure)).length;
  return unresolvedCount === 0 ? [] : [`${pluralize(unresolvedCount, 'earlier failure')} may still be there.`];
}

function listFirstIds(ids: readonly string[]): string {
  const names = ids.slice(0, NAMED_MAX).map((id) => truncate(id, 80));
  return joinWithAnd(ids.length > NAMED_MAX ? [...names, `${ids.length - NAMED_MAX} more`] : names);
}

/** Explains the commands that reproduce a run's failures. */
export const HOW_TO_REPRODUCE = [
  'Run the commands in the tested project. A path that begins with “bundles/” or “shards/” starts in the folder of this night’s index.html.',
  'With “logs” in place of “repro”, a command prints the nodes’ logs.',
  WITHOUT_NPX_HINT,
].join(' ');

/**
 * Returns the command that reproduces an item, with `folder` put before the path of its bundle (the exported trial).
 */
export function buildItemReproCommand(folder: string, { again: reproCommand, bundle }: NightlyItem): string | null {
  if (reproCommand === null || bundle === null) return reproCommand;
  return reproCommand.replace(ordealCommand('repro', bundle), () => ordealCommand('repro', join(folder, bundle)));
}

/** Builds the command that starts the same run again. It gives the same plan unless the configuration has changed. */
export function buildNightlyCommand({
  date,
  shard,
  budgetMs,
  bugs,
  config,
  system,
  node,
  workload,
}: NightlyRun): string {
  // A shard's budget was rounded to milliseconds, so round the total to a tenth of a second.
  const seconds = Math.round((budgetMs * (shard?.count ?? 1)) / 100) / 10;
  // If no shard's results arrived, the budget is unknown.
  const budgetArgs = seconds === 0 ? [] : ['--budget', seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`];
  const shardArgs = shard === null ? [] : ['--shard', `${shard.index}/${shard.count}`];
  const configArgs = config === null ? [] : ['--config', config];
  const targetArgs = Object.entries({ system, node, workload }).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}`, value],
  );
  const bugArgs = bugs.length === 0 ? [] : ['--bug', bugs.join()];
  return ordealCommand(
    'nightly',
    ...configArgs,
    ...targetArgs,
    '--seed-of',
    date,
    ...budgetArgs,
    ...shardArgs,
    ...bugArgs,
  );
}
