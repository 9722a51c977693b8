/**
 * Decides what is said about the failures of a nightly run, and in which order. The terminal, the summary, the
 * annotations and the pages only put this outline into their own syntax.
 */

import { isCarried, type NightlyItem } from '../../history/store/nightly-run.ts';
import { pluralize, truncate } from '../../runtime/text.ts';
import { buildBisectCommand, describeRange, findEnds } from './commit-range.ts';
import { DEFAULT_OUT } from './default-out.ts';
import { describeExpected } from './expected.ts';
import { describeFailure, type FailureText } from './failure-text.ts';
import { buildItemReproCommand } from './outcome.ts';
import type { NightlyPage } from './page-data.ts';
import { describeRecurrence, failureStateOf, isExcused, isNew, type NightlyFailure } from './trends.ts';

export interface FailureOutline extends FailureText {
  readonly id: string;
  readonly state: ReturnType<typeof failureStateOf>;
  /** For a failure that did not show in this run: why it still counts. */
  readonly whyOpen: string | null;
  /** Until when the failure is or was expected, and why. */
  readonly expectation: string | null;
  readonly repro: string | null;
  /** From here on, everything is folded or needs `--verbose`. A text may quote a node. */
  readonly details: readonly (readonly [label: string, text: string])[];
  /** The items that failed in this way. A sentence is null if it would repeat the headline. */
  readonly sightings: readonly { readonly item: NightlyItem; readonly sentence: string | null }[];
}

/** Failures that began in the same commits. They often have one cause, so they share one command. */
export interface GroupOutline {
  /** "New since COMMIT: 3 failures and 5 commits". Without commits, it only ends an earlier group. */
  readonly heading: string | null;
  /** Newest first, each with its hash and title. */
  readonly commits: readonly { readonly commit: string; readonly title: string }[];
  /** How many further commits there are. */
  readonly unlisted: number;
  /** The command that finds the commit. The failures' own commands are then among their details. */
  readonly bisect: string | null;
  readonly failures: readonly FailureOutline[];
}

/** So many commits are shown at once. */
export const COMMITS_SHOWN_MAX = 12;
const TITLE_CHARS_MAX = 200;

/** Groups the failures that are not expected, in their order. `out` is where the reader has the run's results. */
export function outlineFailureGroups({ run, failures }: NightlyPage, out = DEFAULT_OUT): GroupOutline[] {
  const groups = Map.groupBy(
    failures.filter((failure) => !isExcused(failure)),
    ({ range, fingerprint }) => JSON.stringify(findEnds(range) ?? fingerprint.id),
  );
  const listed = [...groups.values()];
  return listed.map((group, index) => {
    const ends = findEnds(group[0]?.range ?? null);
    const log = run.commitLogs?.find(({ from, to }) => from === ends?.from && to === ends.to);
    const { count = 0, commits = [] } = log ?? {};
    const where = log ? pluralize(count, 'commit') : `the commits up to ${ends?.to}`;
    const otherHeading = findEnds(listed[index - 1]?.[0]?.range ?? null) && 'Other failures';
    const since = group.every(isNew) ? 'New since' : 'Since';
    return {
      heading: ends ? `${since} ${ends.from}: ${pluralize(group.length, 'failure')} and ${where}` : otherHeading,
      commits: commits.map(({ commit, title }) => ({ commit, title: truncate(title, TITLE_CHARS_MAX) })),
      unlisted: count - commits.length,
      bisect: group.map((failure) => buildBisectCommand(failure, out)).find(Boolean) ?? null,
      failures: group.map((failure) => outlineFailure(failure, out)),
    };
  });
}

/** For an output that cannot fold: the first commits, and a line that counts the others. */
export function listCommitLines({ commits, unlisted }: GroupOutline): string[] {
  const lines = commits.slice(0, COMMITS_SHOWN_MAX).map(({ commit, title }) => `${commit} ${title}`);
  const rest = commits.length + unlisted - lines.length;
  return rest === 0 ? lines : [...lines, `and ${pluralize(rest, 'earlier commit')}`];
}

/** `out` is where the reader has the run's results. */
export function outlineFailure(failure: NightlyFailure, out = DEFAULT_OUT): FailureOutline {
  const { fingerprint, items, recurrence, expected, aliases, range } = failure;
  const text = describeFailure(failure);
  return {
    ...text,
    id: fingerprint.id,
    state: failureStateOf(failure),
    whyOpen: isCarried(text.example) ? text.example.sentence : null,
    expectation: expected && describeExpected(expected),
    repro: buildItemReproCommand(out, text.example),
    details: [
      ['history', describeRecurrence(recurrence)],
      ...aliases.map((alias) => ['seen as', alias] as const),
      ...(range === null ? [] : [['commits', describeRange(range)] as const]),
    ],
    sightings: items.map((item) => ({
      item,
      sentence: isCarried(item) || item.sentence.endsWith(text.headline) ? null : item.sentence,
    })),
  };
}
