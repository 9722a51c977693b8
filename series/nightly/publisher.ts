/**
 * Keeps a running night's output directory and stored row up to date. Writes at most once a second, so that many quick
 * items do not spend the budget on file writes. A SIGKILL loses at most that second.
 */

import type { NightlyRun } from '../../history/store/nightly-run.ts';
import type { NightlyRunLog } from '../../history/store/nightly-run-log.ts';
import { buildNightlyPage, type NightlyPage } from '../../reports/nightly/page-data.ts';
import { writeNight } from './out-directory.ts';

const EVERY_MS = 1000;

export interface PublishOptions {
  readonly out: string;
  /** Nights before this one, oldest first. */
  readonly earlier: readonly NightlyRun[];
  /** How many earlier nights to compare with. */
  readonly nights: number;
  /** The log that stores the night; null for a shard, since only the merged night is stored. */
  readonly memory: NightlyRunLog | null;
}

export interface Publisher {
  /** Schedules a write of the night's current state. */
  changed(night: NightlyRun): void;
  /** Writes the night's final state immediately. */
  ended(night: NightlyRun): NightlyPage;
}

export function startPublisher({ out, earlier, nights, memory }: PublishOptions): Publisher {
  let latest: NightlyRun | null = null;
  let waiting: NodeJS.Timeout | null = null;
  let writtenAt = Number.NEGATIVE_INFINITY;
  const write = (night: NightlyRun): NightlyPage => {
    const page = buildNightlyPage(night, earlier, nights);
    writeNight(out, page);
    memory?.save(night);
    writtenAt = performance.now();
    return page;
  };
  const flush = (): void => {
    waiting = null;
    if (latest !== null) write(latest);
  };
  return {
    changed(night) {
      latest = night;
      const wait = writtenAt + EVERY_MS - performance.now();
      if (waiting !== null) return;
      if (wait <= 0) flush();
      else waiting = setTimeout(flush, wait);
    },
    ended(night) {
      if (waiting !== null) clearTimeout(waiting);
      waiting = null;
      return write(night);
    },
  };
}
