/** Tells briefly what a trial found, where to see it, and how to repeat it. */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import type { TrialSummary } from '../../series/summary.ts';
import type { Tally } from '../../series/tally.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { storeWords } from '../flags/parsers.ts';

/** "linearizability (stale-read)", or why the trial has no verdict. */
export const briefly = ({ oracle, shape, summary }: TrialSummary): string =>
  escapeToOneLine(oracle === null ? summary : `${describeOracle(oracle)} (${shape})`);

export function violationLines({ finds }: Tally, store: string): string {
  const lines = [...finds.keys()].flatMap((find) => {
    const { spec, stored } = find;
    if (spec === undefined || stored === undefined) return [];
    return [
      `  violation in ${escapeToOneLine(spec.system)}: ${briefly(find)}\n`,
      stored.reportPath === null ? '' : `    report  ${stored.reportPath}\n`,
      `    again   ${ordealCommand('repro', stored.id, ...storeWords(store))}\n`,
    ];
  });
  return lines.join('');
}
