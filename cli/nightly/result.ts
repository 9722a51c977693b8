/** Puts a finished nightly run into the terminal's shape for results. */

import { join } from 'node:path';
import type { NightlyRun } from '../../history/store/nightly-run.ts';
import { buildBisectCommand, describeRange } from '../../reports/nightly/commit-range.ts';
import { describeExpected } from '../../reports/nightly/expected.ts';
import { describeFailure } from '../../reports/nightly/failure-text.ts';
import { listNightlyNotes, type NightlyNote } from '../../reports/nightly/notes.ts';
import { buildItemReproCommand, nightlyOutcomeOf } from '../../reports/nightly/outcome.ts';
import type { NightlyPage } from '../../reports/nightly/page-data.ts';
import { formatNightlyHeadline } from '../../reports/nightly/sentence.ts';
import { describeRecurrence, failureStateOf, isExcused, type NightlyFailure } from '../../reports/nightly/trends.ts';
import { formatResult, labelRows, type Result } from '../output/result.ts';

export interface NightlyOutputFlags {
  readonly out: string;
  readonly json?: boolean;
  readonly verbose?: boolean;
}

const ROW_LABELS: { readonly [label in NightlyNote['label']]: string } = {
  'no verdict': 'problem',
  'not shrunk': 'shrink',
  expected: 'expects',
  'still open': 'open',
  closed: 'closed',
  'not tested': 'gaps',
};

export function formatNightlyRun(page: NightlyPage, flags: NightlyOutputFlags): string {
  const { night: run, failures } = page;
  const { out, verbose } = flags;
  const result: Result = {
    headline: `${nightlyOutcomeOf(run).toUpperCase()}  ${formatNightlyHeadline(run)}`,
    failures: failures
      .filter((failure) => verbose || !isExcused(failure))
      .map((failure) => buildFailureResult(run, failure, out)),
    notes: listNightlyNotes(page).flatMap(({ label, line, details }) =>
      labelRows(ROW_LABELS[label], verbose && details.length > 0 ? details : [line]),
    ),
    report: join(out, 'index.html'),
  };
  return formatResult(result, flags);
}

function buildFailureResult(run: NightlyRun, failure: NightlyFailure, out: string): Result {
  const { fingerprint, items, memory, expected, range } = failure;
  const { example, place, name, headline, steps } = describeFailure(failure);
  const state = expected?.hasExpired ? describeExpected(expected) : failureStateOf(failure);
  return {
    headline: `${name}: ${headline}`,
    script: steps,
    notes: [['failure', `${fingerprint.id}, ${state}, in ${place}`]],
    details: [
      ['history', describeRecurrence(memory)],
      ...labelRows(
        'seen in',
        items.map(({ id, sentence }) => (sentence.endsWith(headline) ? id : `${id}: ${sentence}`)),
      ),
      ['commits', range && describeRange(range)],
      ['bisect', buildBisectCommand(run, failure, out)],
    ],
    next: [['again', buildItemReproCommand(out, example)]],
  };
}
