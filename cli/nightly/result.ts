/** Puts a finished nightly run into the terminal's shape for results. */

import { join } from 'node:path';
import { describeSkippedItems, listAllGaps, listNightlyNotes, type NightlyNote } from '../../reports/nightly/notes.ts';
import { nightlyOutcomeOf } from '../../reports/nightly/outcome.ts';
import {
  type FailureOutline,
  type GroupOutline,
  listCommitLines,
  outlineFailure,
  outlineFailureGroups,
} from '../../reports/nightly/outline.ts';
import type { NightlyPage } from '../../reports/nightly/page-data.ts';
import { formatNightlyHeadline } from '../../reports/nightly/sentence.ts';
import { isExcused } from '../../reports/nightly/trends.ts';
import { formatResult, labelRows, type Result } from '../output/result.ts';

export interface NightlyOutputFlags {
  readonly out: string;
  readonly json?: boolean;
  readonly verbose?: boolean;
}

const ROW_LABELS: { readonly [label in NightlyNote['label']]: string } = {
  memory: 'memory',
  'no verdict': 'problem',
  'not finished': 'stopped',
  'not shrunk': 'shrink',
  expected: 'expects',
  fixed: 'fixed',
};

export function formatNightlyRun(page: NightlyPage, flags: NightlyOutputFlags): string {
  const { run, failures } = page;
  const { out, verbose } = flags;
  const result: Result = {
    headline: `${nightlyOutcomeOf(run).toUpperCase()}  ${formatNightlyHeadline(run)}`,
    failures: [
      ...outlineFailureGroups(page, out).flatMap(buildGroupResults),
      ...failures.filter((one) => verbose && isExcused(one)).map((one) => buildFailureResult(outlineFailure(one, out))),
    ],
    notes: listNightlyNotes(page).flatMap(({ label, line, details }) =>
      labelRows(ROW_LABELS[label], verbose && details.length > 0 ? details : [line]),
    ),
    // Gaps decide what a pass is worth, but matter little beside a failure.
    gaps: verbose || nightlyOutcomeOf(run) !== 'violation' ? listAllGaps(page) : [],
    details: labelRows('skipped', describeSkippedItems(run)),
    report: join(out, 'index.html'),
  };
  return formatResult(result, flags);
}

function buildGroupResults(group: GroupOutline): Result[] {
  const { heading, bisect } = group;
  const failures = group.failures.map((failure) => buildFailureResult(failure, bisect !== null));
  if (heading === null) return failures;
  return [{ headline: heading, script: listCommitLines(group), next: [['bisect', bisect]] }, ...failures];
}

function buildFailureResult(outline: FailureOutline, foldsRepro = false): Result {
  const { id, name, place, state, headline, whyOpen, expectation, repro, steps, details, sightings } = outline;
  const seenIn = sightings.map(({ item, sentence }) => (sentence === null ? item.id : `${item.id}: ${sentence}`));
  return {
    headline: `${name}: ${headline}`,
    script: steps,
    notes: [
      ['failure', `${id}, ${state}, in ${place}${expectation ? `; ${expectation}` : ''}`],
      ...labelRows('open', whyOpen === null ? [] : [whyOpen]),
    ],
    details: [...details, ['again', foldsRepro && repro], ...labelRows('seen in', seenIn)],
    next: [['again', !foldsRepro && repro]],
  };
}
