/** Names and describes a failure of a nightly run, in the same words for the terminal, the summary and the pages. */

import type { Fingerprint, NightlyItem } from '../../history/store/nightly-run.ts';
import { truncate } from '../../runtime/text.ts';
import { capitalize } from '../wording.ts';
import { rankExamples } from './failure-history.ts';

/** Matches the system at the end of a fingerprint's title, as in "Stale read (raft)". */
const SYSTEM_SUFFIX = / \((?:[^()]|\([^()]*\))*\)$/;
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
  const hasMessage = fingerprint.code !== undefined || fingerprint.outcome !== 'violation';
  const name = finding?.name ?? capitalize(fingerprint.title.replace(hasMessage ? /: .*/s : SYSTEM_SUFFIX, ''));
  // Only violations have a finding, and those of earlier versions do not.
  const headline = finding?.headline ?? sentence.replace(`${name}: `, '');
  return {
    example,
    place: example.kind === 'replay' ? 'a replay' : example.id,
    name,
    headline: truncate(headline, HEADLINE_CHARS_MAX),
    title: hasMessage ? failureTitle(fingerprint) : name + (SYSTEM_SUFFIX.exec(fingerprint.title)?.[0] ?? ''),
    steps: finding?.steps ?? [],
  };
}

/** A fingerprint's title without the outcome, which is shown separately. */
export function failureTitle({ title, outcome }: Fingerprint): string {
  return title.startsWith(`${outcome}: `) ? title.slice(outcome.length + 2) : title;
}

/** For a fingerprint with a code: what its title says between the name and the system. */
export function messageOf({ title }: Fingerprint): string {
  return capitalize(truncate(title.replace(SYSTEM_SUFFIX, '').replace(/^.*?: /, ''), HEADLINE_CHARS_MAX));
}
