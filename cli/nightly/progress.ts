/**
 * Shows a nightly run's progress on standard error. A log gets a line as soon as there is another failure. With
 * `--verbose`, each finished item gets a line too.
 */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { pluralize } from '../../runtime/text.ts';
import { printStderr } from '../output/print.ts';
import { createStatusLine } from '../output/progress.ts';

export interface NightlyProgress {
  onChange(run: NightlyRun): void;
  onProgress(item: Pick<NightlyItem, 'id'>, text: string): void;
  /** Erases the line before other output is printed. */
  clear(): void;
}

export function createNightlyProgress(flags: {
  readonly quiet?: boolean;
  readonly verbose?: boolean;
}): NightlyProgress {
  const line = createStatusLine(process.stderr, flags);
  const printedIds = new Set<string>();
  let totals = 'starting';
  const printOnce = ({ id, outcome }: NightlyItem): void => {
    if (printedIds.has(id)) return;
    printedIds.add(id);
    line.clear();
    printStderr(`${(outcome ?? '').padEnd(9)} ${escapeToOneLine(id)}\n`);
  };
  return {
    onChange({ items }) {
      const done = items.filter(({ state }) => state === 'done');
      if (flags.verbose && !flags.quiet) for (const item of done) printOnce(item);
      const ids = new Set(done.flatMap(({ fingerprint, isExpected }) => (isExpected ? [] : (fingerprint?.id ?? []))));
      const failures = ids.size === 0 ? undefined : pluralize(ids.size, 'failure');
      const running = items.find(({ state }) => state === 'running');
      totals = `${done.length} of ${pluralize(items.length, 'item')} done, ${failures ?? 'no failure'}`;
      line.show(() => (running === undefined ? totals : `${totals}; ${running.id}`), failures);
    },
    onProgress: ({ id }, text) => line.show(() => `${totals}; ${id}: ${text}`),
    clear: line.clear,
  };
}
