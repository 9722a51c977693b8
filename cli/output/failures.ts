/** Presents stored failures: what each trial found, where its report is, and how to reproduce it. */

import { pluralize } from '../../runtime/text.ts';
import { describeFailure } from '../../series/describe-failure.ts';
import type { KeptTrial } from '../../series/import-bundle.ts';
import type { ShrunkFind } from '../../series/investigation/find.ts';
import type { EarlyEnd } from '../../series/shrink/search.ts';
import type { TrialSize } from '../../series/shrink/size.ts';
import type { Tally } from '../../series/tally.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import { buildStoreArgs } from '../flags/parsers.ts';
import type { Result } from './result.ts';

/** The last lines of a failure's result. */
export function linkToTrial(
  { id, reportPath }: KeptTrial,
  resultsFolder: string,
): Required<Pick<Result, 'report' | 'next'>> {
  return { report: reportPath, next: [['again', formatNextStep('found', id, ...buildStoreArgs(resultsFolder))]] };
}

export const describeSizeBriefly = ({ operations, faults }: TrialSize): string =>
  `${pluralize(operations, 'operation')} and ${pluralize(faults, 'fault')}`;

/** The steps of a shrunk trial for the terminal. On processes, its failure rate follows them. */
export const listShrunkSteps = ({ scenario, briefSteps }: ShrunkFind): readonly string[] =>
  scenario?.split('\n') ?? briefSteps;

export function describeReduction({ before, after, endedEarly, change }: ShrunkFind): string {
  const [from, to] = [before, after].map((size) =>
    before.faults === 0 ? pluralize(size.operations, 'operation') : describeSizeBriefly(size),
  );
  const sizes = from === to ? `it still has ${to}` : `from ${from} to ${to}`;
  return [sizes, endedEarly && describeEarlyEnd(endedEarly), change].filter(Boolean).join('; ');
}

export const describeEarlyEnd = (end: EarlyEnd): string =>
  `the search ended early, ${end.cause === 'time' ? 'for lack of time' : `at its limit of replays for “${end.step}”`}`;

export function listViolations({ finds }: Tally, resultsFolder: string): Result[] {
  return [...finds.keys()].flatMap((trial) => {
    const { spec, stored } = trial;
    if (spec === undefined || stored === undefined) return [];
    return {
      headline: `violation in ${spec.system}: ${describeFailure(trial)}`,
      ...linkToTrial(stored, resultsFolder),
    };
  });
}
