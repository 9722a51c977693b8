/**
 * Works out which systems a nightly run tested, and which of its items (trials and other checks) test the same thing.
 */

import { worstOf } from '../../history/outcome.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { joinWithAnd, truncate } from '../../runtime/text.ts';
import { describeTestedSystem } from '../tested-system.ts';
import { effectiveOutcomeOf, nightlyOutcomeOf } from './outcome.ts';

/** Only planned trials and hunts (random searches) count as testing a system. The other items rerun known bugs. */
const trialsAndHuntsOf = ({ items }: NightlyRun): NightlyItem[] =>
  items.filter(({ kind }) => kind === 'trial' || kind === 'hunt');

export function systemsOf(run: NightlyRun): string[] {
  return [...new Set(trialsAndHuntsOf(run).flatMap((item) => item.system ?? []))];
}

/** Maps the `name` that a system file declares to the system's id. Any other name is returned as it is. */
export const resolveSystemName = ({ items }: NightlyRun, name: string): string =>
  items.find(({ systemName }) => systemName === name)?.system ?? name;

/** Lists the run's systems for a headline; null if it tested none. */
export function describeTestedSystems(run: NightlyRun): string | null {
  const names = trialsAndHuntsOf(run).flatMap((item) => {
    const system = item.system ?? null;
    return system === null
      ? []
      : describeTestedSystem({ system, name: item.systemName, options: { node: item.node ?? run.node } });
  });
  return names.length === 0 ? null : truncate(joinWithAnd([...new Set(names)]), 200);
}

/** A run's outcome for one system alone. A missed canary or a missing shard counts against every system. */
export function outcomeOfSystem(run: NightlyRun, system: string | null): TrialOutcome {
  if (system === null) return nightlyOutcomeOf(run);
  const others: readonly unknown[] = systemsOf(run).filter((name) => name !== system);
  const items = run.items.filter((item) => item.kind === 'canary' || !others.includes(item.system ?? null));
  return worstOf(items.map(effectiveOutcomeOf));
}

/** Leaves out the runs that tested none of these stores. A run that names no store stays. */
export function selectRunsOfStores(
  storeKeys: readonly (string | undefined)[],
  runs: readonly NightlyRun[],
): readonly NightlyRun[] {
  const wanted = new Set(storeKeys.filter(Boolean));
  if (wanted.size === 0) return runs;
  return runs.filter(
    ({ items }) => items.every(({ storeKey }) => !storeKey) || items.some(({ storeKey }) => wanted.has(storeKey)),
  );
}

/** Selects the runs that tested at least one of the same systems. */
export function selectComparableRuns(run: NightlyRun, runs: readonly NightlyRun[]): readonly NightlyRun[] {
  const systems = systemsOf(run);
  return systems.length === 0 ? runs : runs.filter((other) => systemsOf(other).some((name) => systems.includes(name)));
}

/** Whether two items of one system differ only in their seeds. */
export function isSameCheck(a: NightlyItem, b: NightlyItem): boolean {
  // `check` is a hash of the item's settings without its seed. If it is missing, compare the ids without a suffix such
  // as "/s42".
  if (a.check !== undefined && b.check !== undefined) return a.check === b.check;
  const idWithoutSeed = ({ id }: NightlyItem): string => id.replace(/\/s\d+$/, '');
  return idWithoutSeed(a) === idWithoutSeed(b);
}
