/** Takes from the list of failures what a nightly run must know before it begins. */

import { isDeepStrictEqual } from 'node:util';
import type { ExpectedFailure, NightlyRun, Replay } from '../../../history/store/nightly-run.ts';
import { isCarried } from '../../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import type { TestedCode } from '../../../reports/nightly/failure-history.ts';
import { isSameCommit } from '../../../reports/nightly/failure-history.ts';
import type { Config } from '../../../trial/project/config.ts';
import { codeSchema } from '../../failure/failure.ts';
import type { ListedFailure } from '../../failure/list.ts';
import { FailureList } from '../../failure/list.ts';
import type { FailureSource } from '../../failure/source.ts';
import { createCommandSource, findOwner, isConfigured, isOwnerGone } from '../../failure/source.ts';
import { isOpenOn, precedesFailedCommit } from '../../failure/tested-code.ts';
import { updateFailureList } from '../../failure/update-list.ts';
import type { NightlyPlan, Shard } from '../plan.ts';
import { storeKeyOfItem } from '../plan-item.ts';

export interface FailureMemory {
  /** The failures that this machine replays, in order. */
  readonly open: readonly ListedFailure[];
  readonly expected: readonly ExpectedFailure[];
  /** Oldest first. */
  readonly earlier: readonly NightlyRun[];
}

export const NO_MEMORY: FailureMemory = { open: [], expected: [], earlier: [] };

type RunSettings = Pick<NightlyRun, 'config' | 'system' | 'node' | 'workload' | 'expected'>;

/** Whatever a nightly run finds belongs to its configuration. */
export function createNightlySource(directory: string, run: RunSettings): FailureSource {
  const inForce = run.expected?.filter(({ hasExpired }) => !hasExpired) ?? [];
  const owner = findOwner(directory, run);
  return { ownerOf: () => owner, expected: new Map(inForce.map(({ failure, until }) => [failure, until])) };
}

interface RecallOptions extends Omit<RunSettings, 'config' | 'expected'> {
  readonly store: string;
  readonly file: string | null;
  readonly config: Config;
  readonly earlier: readonly NightlyRun[];
  readonly shard: Shard | null;
  readonly code: TestedCode;
  /** Expected failures expire by this date, not by the plan's: rerunning an old plan must not revive them. */
  readonly today: string;
}

/**
 * Takes the whole plan, not one shard's. A run with planted bugs recalls nothing, because its failures are unrelated to
 * those of other runs.
 */
export function recallFailures(plan: NightlyPlan, options: RecallOptions): FailureMemory {
  const { store, config, earlier, shard, code, today } = options;
  using database = openResultsDatabase(store, 'write');
  const list = new FailureList(database);
  list.removePlanted();
  if (plan.bugs.length > 0) return NO_MEMORY;
  updateFailureList(database, createCommandSource(store, options.file ?? undefined), plan);
  const expected = config.expectedFailures.map((entry) => ({ ...entry, hasExpired: entry.until < today }));
  const run = { ...options, config: options.file, expected };
  const storeKeys = plan.items.map((item) => storeKeyOfItem(item, plan));
  for (const listed of list.list())
    if (storeKeys.includes(listed.provenance.storeKey as string) && isConfigured(listed.subject, config, plan))
      list.adopt(listed, findOwner(store, run));
  const open = claimOpenFailures(list, store, run, code)
    .filter(({ id }) => shard === null || Number.parseInt(id, 16) % shard.count === shard.index - 1)
    // Those with the fewest clean replays go first, in case there is no time for all.
    .sort((a, b) => a.cleanRuns - b.cleanRuns);
  return { open, expected, earlier };
}

/** The failures that keep this run from passing, unless it expects them. The list learns which it does expect. */
export function claimOpenFailures(list: FailureList, store: string, run: RunSettings, code: TestedCode) {
  const owner = findOwner(store, run);
  // A merge may run outside the project, where every configuration seems to be gone.
  const inherits = !isOwnerGone(store, owner);
  const isOwn = ({ owners }: ListedFailure): boolean =>
    owners.some((other) => isDeepStrictEqual(other, owner) || (inherits && isOwnerGone(store, other)));
  for (const listed of list.list().filter(isOwn)) {
    const until = run.expected?.find(({ failure }) => failure === listed.id)?.until;
    if (until === listed.expectedUntil) continue;
    if (until !== undefined && isOpenOn(listed, code)) separateSymptoms(list, listed, createNightlySource(store, run));
    list.setExpected(listed, until);
  }
  return list.list().filter((listed) => isOwn(listed) && isOpenOn(listed, code));
}

/** Only its exact id excuses a symptom. So those that were listed with an expected failure get entries of their own. */
function separateSymptoms(list: FailureList, listed: ListedFailure, source: FailureSource): void {
  const symptoms = listed.symptoms.filter(({ isShrunk }) => !isShrunk);
  if (symptoms.length > 1) list.add(list.readSighting({ ...listed, symptoms }), source);
}

/**
 * Returns the replay as it counts. Clean replays prove nothing if the failure has shown elsewhere in the run, or to
 * another command since `listed` was read.
 *
 * A run may go back to a commit that was tested before a failure showed, as when an old CI job is started again. That
 * commit may precede the bug, so its clean replays count only for that run.
 */
export function rememberReplay(
  list: FailureList,
  listed: ListedFailure,
  replay: Replay,
  run: NightlyRun,
  earlier: readonly NightlyRun[],
): Replay {
  const hasShown =
    (list.findOwned(listed.id)?.lastSeenAt ?? 0) > listed.lastSeenAt ||
    run.items.some((item) => item.fingerprint?.id === listed.id && !isCarried(item));
  if (hasShown && replay.failedRuns === undefined && (replay.isGone || replay.cleanRuns > 0))
    return {
      failure: listed.id,
      isGone: false,
      cleanRuns: 0,
      sentence: 'its replays were clean, but it has shown again',
    };
  const code = codeSchema.parse(run);
  const isOlderCode =
    !replay.isFailedCode &&
    replay.failedRuns === undefined &&
    (precedesFailedCommit(listed, code) ||
      earlier.some(({ commit, startedAt }) => isSameCommit(commit, code.commit) && startedAt < listed.lastSeenAt)) &&
    !isSameCommit(listed.failedCode.at(-1)?.commit ?? null, code.commit);
  if (replay.renamedTo !== undefined) list.remove(listed.id);
  else if (!isOlderCode) list.addReplay(replay, code);
  return replay;
}
