/** Builds nights for tests, with defaults for omitted fields. */

import { reasonFor } from '../../../history/reasons/reason.ts';
import {
  type Fingerprint,
  type NightlyItem,
  type NightlyRun,
  NOTHING_MEASURED,
} from '../../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../../history/trial-records.ts';
import { fingerprintOfReason } from '../../../series/identity/fingerprint.ts';

export function buildItem(change: Partial<NightlyItem> = {}): NightlyItem {
  return {
    id: 'trial/register/kill/s1',
    kind: 'trial',
    system: 'raft',
    title: 'register under kill',
    shard: null,
    state: 'done',
    outcome: 'pass',
    sentence: 'linearizable',
    fingerprint: null,
    trial: '2026-11-21-0403-register-s1',
    seed: 1,
    report: null,
    bundle: null,
    again: null,
    startedAt: Date.UTC(2026, 10, 21, 4, 3),
    wallMs: 20_000,
    measures: NOTHING_MEASURED,
    ...change,
  };
}

export const titled = (name: string, system = 'raft'): Pick<Fingerprint, 'title' | 'titleParts'> => ({
  title: `${name} (${system})`,
  titleParts: { name, message: '', system },
});

/** An item with the given outcome, fingerprinted by its sentence. */
export function buildFailedItem(
  outcome: Exclude<TrialOutcome, 'pass'>,
  sentence: string,
  change: Partial<NightlyItem> = {},
) {
  const fingerprint: Fingerprint = fingerprintOfReason(outcome, reasonFor(sentence), 'raft');
  return buildItem({ outcome, sentence, fingerprint, ...change });
}

/** The night of the given day in November. */
export function buildNightlyRun(
  day: number,
  items: readonly NightlyItem[],
  change: Partial<NightlyRun> = {},
): NightlyRun {
  const date = `2026-11-${String(day).padStart(2, '0')}`;
  const startedAt = Date.UTC(2026, 10, day, 3);
  return {
    format: 'ordeal-night 1',
    id: date,
    date,
    shard: null,
    plan: '0123456789ab',
    version: '0.1.0',
    commit: 'abcdef012345',
    host: 'here',
    bugs: [],
    budgetMs: 1_800_000,
    config: null,
    startedAt,
    endedAt: startedAt + 1_700_000,
    interrupted: false,
    items: [...items],
    ...change,
  };
}

/** The part of a night in which the replay of an item's failure passed. */
export function buildReplays({ fingerprint }: NightlyItem, isGone = true): Pick<NightlyRun, 'replays'> {
  return { replays: [{ failure: fingerprint?.id ?? '', cleanRuns: 1, isGone, sentence: 'its replay passed' }] };
}
