/** Follows each failure through the nights: when it began, what it looked like, and whether it is gone. */

import { groupBy } from '../../history/lists.ts';
import type { Fingerprint, NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { isSameCheck, systemOfItem } from './systems.ts';

/** Default number of earlier nights to compare with. */
export const MEMORY_NIGHTS = 14;

export interface Sighting {
  readonly night: NightlyRun;
  readonly items: readonly NightlyItem[];
}

export interface FailureHistory {
  readonly fingerprint: Fingerprint;
  readonly system: string | null;
  /** Oldest first. They begin anew if the failure comes back after it was gone. */
  readonly sightings: readonly Sighting[];
  readonly first: Sighting;
  readonly last: Sighting;
  /** The runs of replays since the last sighting: on the commit that failed then, and on other code. */
  readonly cleanRuns: { readonly unchanged: number; readonly changed: number };
  readonly isGone: boolean;
  /** How many nights of its system have neither seen nor replayed it since. */
  readonly idleNights: number;
}

/** The failures that were seen or replayed in the last `remembered` nights of their system. Pass the oldest first. */
export function failureHistories(nights: readonly NightlyRun[], remembered = MEMORY_NIGHTS): FailureHistory[] {
  const histories = new Map<string, FailureHistory>();
  for (const night of nights) {
    const systems = new Set(night.items.map((item) => systemOfItem(night, item)));
    for (const items of groupBy(night.items, ({ fingerprint }) => fingerprint?.id).values()) {
      const [item] = items;
      if (item?.fingerprint == null) continue;
      const before = histories.get(item.fingerprint.id);
      const last = { night, items };
      const earlier = before === undefined || before.isGone ? [] : before.sightings;
      histories.set(item.fingerprint.id, {
        fingerprint: item.fingerprint,
        system: systemOfItem(night, item),
        sightings: [...earlier, last],
        first: earlier[0] ?? last,
        last,
        cleanRuns: { unchanged: 0, changed: 0 },
        isGone: false,
        idleNights: 0,
      });
    }
    for (const [id, history] of histories) {
      if (history.last.night === night || !systems.has(history.system)) continue;
      const after = withoutSighting(history, night);
      if (after.idleNights > remembered) histories.delete(id);
      else histories.set(id, after);
    }
  }
  return [...histories.values()];
}

function withoutSighting(history: FailureHistory, night: NightlyRun): FailureHistory {
  const { fingerprint, cleanRuns, last } = history;
  const replay = night.replays?.find(({ failure }) => failure === fingerprint.id);
  const runs = replay?.cleanRuns ?? 0;
  const code = isSameCommit(last.night.commit, night.commit) ? 'unchanged' : 'changed';
  // Any other outcome is the lack of a verdict, which ends when the same check reaches one.
  const hasEnded = fingerprint.outcome === 'violation' ? replay?.isGone === true : ranAgain(last, night);
  return {
    ...history,
    cleanRuns: { ...cleanRuns, [code]: cleanRuns[code] + runs },
    isGone: history.isGone || hasEnded,
    idleNights: runs > 0 ? 0 : history.idleNights + 1,
  };
}

/** Whether one of the checks that made a sighting had one of these outcomes in another night. */
export function ranAgain(sighting: Sighting, night: NightlyRun, outcomes = ['pass', 'violation']): boolean {
  const isFinder = (item: NightlyItem): boolean =>
    sighting.items.some(
      (finder) => isSameCheck(finder, item) && systemOfItem(sighting.night, finder) === systemOfItem(night, item),
    );
  return night.items.some((item) => item.kind !== 'replay' && outcomes.includes(item.outcome ?? '') && isFinder(item));
}

/** False for uncommitted changes, and outside git. */
export const isCommit = (commit: string | null): commit is string => /^[0-9a-f]+$/.test(commit ?? '');

export const isSameCommit = (one: string | null, other: string | null): boolean => isCommit(one) && one === other;

/** Everything that the failure has shown itself as. */
export function symptomsSeen({ sightings }: FailureHistory): Fingerprint[] {
  const all = sightings.flatMap(({ items }) => items).flatMap((item) => item.symptoms ?? item.fingerprint ?? []);
  return [...new Map(all.map((symptom) => [symptom.id, symptom])).values()];
}

/** The items that have a trial, the one that is most likely to fail again first. */
export function bestExamples(items: readonly NightlyItem[]): NightlyItem[] {
  const hasRecurred = ({ kind, original }: NightlyItem) =>
    kind === 'replay' || kind === 'corpus' || original !== undefined;
  return items.filter(({ trial }) => trial !== null).sort((a, b) => Number(hasRecurred(b)) - Number(hasRecurred(a)));
}
