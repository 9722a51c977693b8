/**
 * Formats the violations of a series of trials: what each trial found, where its report is, and how to reproduce it.
 */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import type { TrialSummary } from '../../series/summary.ts';
import type { Tally } from '../../series/tally.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { buildStoreArgs } from '../flags/parsers.ts';

/** Names the failed check and the anomaly, as in "linearizability (stale-read)", or says why there is no verdict. */
export const describeFailureBriefly = ({ oracle, shape, summary }: TrialSummary): string =>
  escapeToOneLine(oracle === null ? summary : `${describeOracle(oracle)} (${shape})`);

export function formatViolations({ finds }: Tally, resultsFolder: string): string {
  const lines = [...finds.keys()].flatMap((trial) => {
    const { spec, stored } = trial;
    if (spec === undefined || stored === undefined) return [];
    return [
      `  violation in ${escapeToOneLine(spec.system)}: ${describeFailureBriefly(trial)}\n`,
      stored.reportPath === null ? '' : `    report  ${stored.reportPath}\n`,
      `    again   ${ordealCommand('repro', stored.id, ...buildStoreArgs(resultsFolder))}\n`,
    ];
  });
  return lines.join('');
}
