/** The result for a key that was not decided: which limit was reached, and what makes the key hard. */

import { DEFAULT_MEMORY_BYTES } from './limits.ts';
import type { Partition } from './model.ts';
import type { CheckOptions, PartitionResult, UnknownReason } from './outcome.ts';
import { buildTimeline, type Timeline } from './timeline.ts';

const CAUSE_DESCRIPTIONS: { readonly [cause in UnknownReason['cause']]: (options: CheckOptions) => string } = {
  time: ({ timeMs }) => `out of time after ${timeMs} ms`,
  memory: ({ memoryBytes }) => `the search needs more memory than ${formatBytes(memoryBytes ?? DEFAULT_MEMORY_BYTES)}`,
  steps: ({ stepsMax }) => `out of steps after ${stepsMax}`,
  aborted: () => 'aborted',
  'not reached': () => 'left undecided after a violation elsewhere',
};

/**
 * Formats a size to three digits, such as "1.02 GB". Uses decimal units (1 MB = 10^6 bytes), like the memory option.
 */
const formatBytes = (bytes: number): string => {
  const power = [1e3, 1e6, 1e9].filter((size) => bytes >= size).length;
  return `${Number((bytes / 1000 ** power).toPrecision(3))} ${['bytes', 'kB', 'MB', 'GB'][power]}`;
};

const OPEN_SHOWN_MAX = 100;
export const NO_EFFORT = { method: 'none', steps: 0, ms: 0 };

export const buildUndecidedResult = <I, O>(
  { key, operations }: Partition<I, O>,
  cause: UnknownReason['cause'],
  options: CheckOptions,
  { method, steps, ms } = NO_EFFORT,
): PartitionResult => {
  const timeline = buildTimeline(operations);
  const openAtPeak = listOpenAtPeak(timeline);
  const unreturned = timeline.operations.filter((operation) => operation.return === null);
  const unanswered = timeline.operations.filter(
    (operation) => operation.return !== null && operation.output === undefined,
  );
  const indeterminateIds = [...unreturned, ...unanswered].slice(0, OPEN_SHOWN_MAX).map(({ id }) => id);
  const whyHard =
    `at peak concurrency ${openAtPeak.length} operations were open, ` +
    `${unreturned.length} operations never returned` +
    (unanswered.length > 0 ? `, of ${unanswered.length} more the result is unknown` : '');
  return {
    key,
    outcome: 'unknown',
    method,
    operations: operations.length,
    linearization: null,
    violation: null,
    unknown: {
      cause,
      text: `${CAUSE_DESCRIPTIONS[cause](options)}; ${whyHard}`,
      hardship: whyHard,
      widest: openAtPeak,
      open: indeterminateIds,
    },
    concurrencyMax: timeline.concurrencyMax,
    steps,
    ms,
  };
};

/** The event at the peak is a call. It holds its operation's index, and operations are numbered in call order. */
const listOpenAtPeak = ({
  operations,
  events,
  returns,
  concurrencyMaxAt: peak,
}: Timeline<unknown, unknown>): number[] =>
  operations.filter((_, index) => index <= events[peak]! && returns[index]! > peak).map(({ id }) => id);
