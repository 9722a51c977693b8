/** Lets CI state that earlier nightly runs exist. Ordeal alone cannot tell a lost database from a first run. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Option } from 'commander';
import { openNightlyRunLog } from '../../history/store/nightly-run-log.ts';
import { DATABASE_FILE } from '../../history/store/results-database.ts';

export interface EarlierRunsFlags {
  readonly store: string;
  readonly requireEarlier?: boolean;
}

export const createRequireEarlierOption = (): Option =>
  new Option('--require-earlier', 'refuse to run (exit code 4) if the results folder records no earlier nightly run');

/** Creates no database, because CI might save an empty one in place of the one that it failed to restore. */
export function requireEarlierRuns({ store, requireEarlier }: EarlierRunsFlags): void {
  if (!requireEarlier) return;
  using runLog = existsSync(join(store, DATABASE_FILE)) ? openNightlyRunLog(store, 'write') : null;
  if (runLog?.list(1).length) return;
  const startAfresh =
    process.env.GITHUB_ACTIONS === 'true'
      ? 'run the workflow by hand with start_afresh, which omits --require-earlier'
      : 'run once without --require-earlier';
  throw new Error(
    `${store} records no earlier nightly run, so the open failures are unknown. Restore its ${DATABASE_FILE}, ` +
      `or retry if a download failed. To forget them and start afresh, ${startAfresh}`,
  );
}
