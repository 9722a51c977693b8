/** Names and describes a failure of a nightly run, in the same words for the terminal, the summary and the pages. */

import type { Fingerprint, NightlyItem } from '../../history/store/nightly-run.ts';
import { truncate } from '../../runtime/text.ts';
import { capitalize } from '../wording.ts';
import { rankExamples } from './failure-history.ts';

const HEADLINE_CHARS_MAX = 400;

interface FailedItems {
  readonly fingerprint: Fingerprint;
  /** At least one. */
  readonly items: readonly NightlyItem[];
}

export interface FailureText {
  /** The item whose report and command stand for the failure. */
  readonly example: NightlyItem;
  /** Where it was seen: the example's id, unless that only repeats the failure's. */
  readonly place: string;
  /** The anomaly, as in "Stale read", or else the outcome. It never quotes a node. */
  readonly name: string;
  /** What happened. It may quote a node. */
  readonly headline: string;
  /** For lists without a headline: the name, or the message if there is one, and the system. */
  readonly title: string;
  readonly steps: readonly string[];
}

export function describeFailure({ fingerprint, items }: FailedItems): FailureText {
  // A regression comes first, because its name tells the reader which bug is back.
  const example = items.find(({ kind }) => kind === 'corpus') ?? rankExamples(items)[0] ?? (items[0] as NightlyItem);
  const { finding, sentence } = example;
  const parts = fingerprint.titleParts;
  const name = finding?.name ?? capitalize(parts.name);
  const headline = finding?.headline ?? sentence;
  return {
    example,
    place: example.lastSeen ? `a run of ${example.lastSeen}` : example.kind === 'replay' ? 'a replay' : example.id,
    name,
    headline: truncate(headline, HEADLINE_CHARS_MAX),
    title: hasMessage(fingerprint) ? failureTitle(fingerprint) : formatTitle({ ...parts, name }),
    steps: finding?.steps ?? [],
  };
}

/** A part that does not apply is empty. */
export type TitleParts = Fingerprint['titleParts'];

/** "Crash: out of memory (raft)". */
export const formatTitle = ({ name, message, system }: TitleParts): string =>
  [name, message].filter((part) => part !== '').join(': ') + (system === '' ? '' : ` (${system})`);

const hasMessage = ({ code, outcome }: Fingerprint): boolean => code !== undefined || outcome !== 'violation';

/** A fingerprint's title without the outcome, which is shown separately. */
export function failureTitle(fingerprint: Fingerprint): string {
  const parts = fingerprint.titleParts;
  const isNamedAfterOutcome = parts.name === fingerprint.outcome && parts.message !== '';
  return isNamedAfterOutcome ? formatTitle({ ...parts, name: '' }) : fingerprint.title;
}

/** For a fingerprint with a code. */
export function messageOf(fingerprint: Fingerprint): string {
  const { name, message } = fingerprint.titleParts;
  return capitalize(truncate(message || name, HEADLINE_CHARS_MAX));
}
