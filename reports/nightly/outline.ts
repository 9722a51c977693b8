/**
 * Decides what is said about a failure of a nightly run, and in which order. The terminal, the summary, the annotations
 * and the pages only put this outline into their own syntax.
 */

import { isCarried, type NightlyItem, type NightlyRun } from '../../history/store/nightly-run.ts';
import { buildBisectCommand, describeRange } from './commit-range.ts';
import { DEFAULT_OUT } from './default-out.ts';
import { describeExpected } from './expected.ts';
import { describeFailure, type FailureText } from './failure-text.ts';
import { buildItemReproCommand } from './outcome.ts';
import { describeRecurrence, failureStateOf, type NightlyFailure } from './trends.ts';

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
  readonly bisect: string | null;
  /** The items that failed in this way. A sentence is null if it would repeat the headline. */
  readonly sightings: readonly { readonly item: NightlyItem; readonly sentence: string | null }[];
}

/** `out` is where the reader has the run's results. */
export function outlineFailure(run: NightlyRun, failure: NightlyFailure, out = DEFAULT_OUT): FailureOutline {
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
    bisect: buildBisectCommand(run, failure, out),
    sightings: items.map((item) => ({
      item,
      sentence: isCarried(item) || item.sentence.endsWith(text.headline) ? null : item.sentence,
    })),
  };
}
