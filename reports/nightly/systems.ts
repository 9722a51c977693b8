/** Which systems a night tested, and which of its items test the same thing. */

import { worstOf } from '../../history/outcome.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { testedSystem, withTested } from '../tested-system.ts';
import { listed, shortened } from '../wording.ts';
import { effectOnNight, outcomeOfNight, sentenceOfNight } from './outcome.ts';

/**
 * Records of earlier versions name an item's system only in its fingerprint or command, and not at all for the default
 * system.
 */
export function systemOfItem(night: NightlyRun, { id, system, fingerprint, again }: NightlyItem): string | null {
  if (id.startsWith('shard/')) return null;
  const named = /\(([^()]+)\)$/.exec(fingerprint?.title ?? '') ?? /--system (\S+)/.exec(again ?? '');
  return system ?? night.system ?? named?.[1] ?? 'raft';
}

/** Canaries and regressions alone do not put a system to the test. */
const testsOf = ({ items }: NightlyRun): NightlyItem[] =>
  items.filter(({ kind }) => kind === 'trial' || kind === 'hunt');

export function systemsOf(night: NightlyRun): string[] {
  return [...new Set(testsOf(night).flatMap((item) => systemOfItem(night, item) ?? []))];
}

/** The system that a name stands for: its file's `name`, or the name itself. */
export const systemCalled = ({ items }: NightlyRun, name: string): string =>
  items.find(({ systemName }) => systemName === name)?.system ?? name;

/** The systems of a night as a headline names them; null if it tested none. */
export function testedInNight(night: NightlyRun): string | null {
  const names = testsOf(night).flatMap((item) => {
    const system = systemOfItem(night, item);
    return system === null
      ? []
      : testedSystem({ system, name: item.systemName, options: { node: item.node ?? night.node } });
  });
  return names.length === 0 ? null : shortened(listed([...new Set(names)]), 200);
}

export const headlineOfNight = (night: NightlyRun): string => withTested(sentenceOfNight(night), testedInNight(night));

/**
 * A night's outcome without the items of its other systems. A missed canary or a missing shard counts for all of them.
 */
export function outcomeOfSystem(night: NightlyRun, system: string | null): TrialOutcome {
  if (system === null) return outcomeOfNight(night);
  const others: readonly unknown[] = systemsOf(night).filter((name) => name !== system);
  const items = night.items.filter((item) => item.kind === 'canary' || !others.includes(systemOfItem(night, item)));
  return worstOf(items.map(effectOnNight));
}

/** The nights that tested one of the same systems. */
export function nightsLike(night: NightlyRun, nights: readonly NightlyRun[]): readonly NightlyRun[] {
  const systems = systemsOf(night);
  return systems.length === 0
    ? nights
    : nights.filter((other) => systemsOf(other).some((name) => systems.includes(name)));
}

/** Whether two items of one system differ only in their seeds. */
export function isSameCheck(a: NightlyItem, b: NightlyItem): boolean {
  if (a.check !== undefined && b.check !== undefined) return a.check === b.check;
  const unseeded = ({ id }: NightlyItem): string => id.replace(/\/s\d+$/, '');
  return unseeded(a) === unseeded(b);
}
