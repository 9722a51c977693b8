/**
 * Refuses a nightly run whose database was lost. The last run's results can tell that from a first run. CI, which keeps
 * none, says so with a flag.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Option } from 'commander';
import { openNightlyRunLog } from '../../history/store/nightly-run-log.ts';
import { DATABASE_FILE } from '../../history/store/results-database.ts';
import { PREVIOUS_RUN_FOLDER, readNightlyRun } from '../../series/night-result.ts';

export interface EarlierRunsFlags {
  readonly store: string;
  readonly out: string;
  readonly requireEarlier?: boolean;
}

export const createRequireEarlierOption = (): Option =>
  new Option('--require-earlier', 'refuse to run (exit code 4) if the results folder records no earlier nightly run');

/** Creates no database, because CI might save an empty one in place of the one that it failed to restore. */
export function requireEarlierRuns({ store, out, requireEarlier }: EarlierRunsFlags): void {
  const previous = readNightlyRun(join(out, PREVIOUS_RUN_FOLDER));
  // The database records neither shards nor planted bugs.
  const wasRecorded = typeof previous === 'object' && previous?.shard === null && previous.bugs.length === 0;
  const hadFailure =
    wasRecorded &&
    previous.items.some(({ fingerprint, isExpected }) => fingerprint?.outcome === 'violation' && !isExpected);
  if (!requireEarlier && !hadFailure) return;
  using runLog = existsSync(join(store, DATABASE_FILE)) ? openNightlyRunLog(store, 'write') : null;
  if (runLog?.list(1).length) return;
  const withoutFlag =
    process.env.GITHUB_ACTIONS === 'true'
      ? 'run the workflow by hand with start_afresh, which omits --require-earlier'
      : 'run once without --require-earlier';
  const startAfresh = [hadFailure && `delete ${out}`, requireEarlier && withoutFlag].filter(Boolean).join(', and ');
  throw new Error(
    `${store} records no earlier nightly run, so the open failures are unknown. Restore its ${DATABASE_FILE}, ` +
      `or retry if a download failed. To forget them and start afresh, ${startAfresh}`,
  );
}
