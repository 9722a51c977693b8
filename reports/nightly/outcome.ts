/**
 * Derives a nightly run's outcome and exit code from its items (trials and other checks), and builds the
 * commands that reproduce it. A run cannot pass if any item was skipped.
 */

import { join } from 'node:path';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../../history/outcome.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { ordealCommand, WITHOUT_NPX_HINT } from '../../runtime/shell-quoting.ts';
import { withSlashes } from '../../runtime/slashes.ts';
import { DEFAULT_OUT } from './default-out.ts';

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

/** Explains the commands that reproduce a run's failures. */
export const HOW_TO_REPRODUCE = [
  `Run the commands in the tested project. A path that begins with “${DEFAULT_OUT}/” expects this nightly run’s results in that folder.`,
  'With “logs” in place of “repro”, a command prints the nodes’ logs.',
  WITHOUT_NPX_HINT,
].join(' ');

/**
 * Returns the command that reproduces an item, with `folder` put before the path of its bundle (the exported trial).
 */
export function buildItemReproCommand(folder: string, { again: reproCommand, bundle }: NightlyItem): string | null {
  if (reproCommand === null || bundle === null) return reproCommand;
  return reproCommand.replace(ordealCommand('repro', bundle), () =>
    ordealCommand('repro', withSlashes(join(folder, bundle))),
  );
}

/** Builds the command that starts the same run again. It gives the same plan unless the configuration has changed. */
export function buildNightlyCommand({
  date,
  simulatedDate,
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
    ...(simulatedDate === undefined ? [] : ['--date', simulatedDate]),
    ...budgetArgs,
    ...shardArgs,
    ...bugArgs,
  );
}
