/**
 * Keeps the output directory and the database row of a nightly run up to date while it runs. Writes at most once a
 * second, so that many quick items do not spend the budget on file writes. A SIGKILL loses at most that second.
 */

import type { CommitLog, NightlyRun } from '../../history/store/nightly-run.ts';
import type { NightlyRunLog } from '../../history/store/nightly-run-log.ts';
import { findEnds } from '../../reports/nightly/commit-range.ts';
import { buildNightlyPage, type NightlyPage } from '../../reports/nightly/page-data.ts';
import { isAncestor, listCommits } from '../../trial/project/git.ts';
import { projectRoot } from '../../trial/project/root.ts';
import { writeNightlyOutput } from './out-directory.ts';

const WRITE_INTERVAL_MS = 1000;
const COMMITS_MAX = 100;

export interface PublishOptions {
  readonly out: string;
  /** Nightly runs before this one, oldest first. */
  readonly earlier: readonly NightlyRun[];
  /** How many earlier nightly runs to compare with. */
  readonly lookbackRuns: number;
  /** The log that stores the nightly run; null for a shard, since only the merged nightly run is stored. */
  readonly runLog: NightlyRunLog | null;
}

export interface Publisher {
  /** Schedules a write of the nightly run's current state. */
  update(run: NightlyRun): void;
  /** Writes the nightly run's final state immediately. */
  finish(run: NightlyRun): NightlyPage;
}

/** Null if the checkout lacks the commits, as a shallow one does. */
function readCommitLog(from: string, to: string): CommitLog | null {
  if (!isAncestor(projectRoot(), from, to)) return null;
  const commits = listCommits(projectRoot(), `${from}..${to}`);
  return { from, to, count: commits.length, commits: commits.slice(0, COMMITS_MAX) };
}

export function startPublisher({ out, earlier, lookbackRuns, runLog }: PublishOptions): Publisher {
  let latest: NightlyRun | null = null;
  let timer: NodeJS.Timeout | null = null;
  let writtenAt = Number.NEGATIVE_INFINITY;
  const logs = new Map<string, CommitLog | null>();
  const write = (state: NightlyRun): NightlyPage => {
    const compared = buildNightlyPage(state, earlier, lookbackRuns);
    for (const { from, to } of compared.failures.flatMap(({ range }) => findEnds(range) ?? []))
      logs.getOrInsertComputed(`${from}..${to}`, () => readCommitLog(from, to));
    const commitLogs = [...logs.values()].filter((log) => log !== null);
    const run = commitLogs.length === 0 ? state : { ...state, commitLogs };
    const page = { ...compared, run };
    writeNightlyOutput(out, page);
    runLog?.save(run);
    writtenAt = performance.now();
    return page;
  };
  const flush = (): void => {
    timer = null;
    if (latest !== null) write(latest);
  };
  return {
    update(run) {
      latest = run;
      const waitMs = writtenAt + WRITE_INTERVAL_MS - performance.now();
      if (timer !== null) return;
      if (waitMs <= 0) flush();
      else timer = setTimeout(flush, waitMs);
    },
    finish(run) {
      if (timer !== null) clearTimeout(timer);
      timer = null;
      return write(run);
    },
  };
}
