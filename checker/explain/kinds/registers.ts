/**
 * The titles and sentences for anomalies of registers, and of strings that grow by append. `roles` names the operations
 * that a sentence mentions. `sentence` gets ready-made phrases for each role (kind.ts), and the facts that the detector
 * stored.
 */

import type { AnomalyFacts } from '../../../history/schemas/anomaly-facts.ts';
import { defineKind, type OperationPhrases, type ResultExcerpt } from './kind.ts';

/** Names the relevant part of a text or list, as in "with b" or "without 5 and 12 more". */
export const buildExcerpt = (
  preposition: 'with' | 'without',
  { piece: substring, element, more: otherCount }: AnomalyFacts,
): ResultExcerpt | undefined => {
  const item = substring ?? element;
  if (item === undefined) return undefined;
  return {
    isLacking: preposition === 'without',
    text: `${preposition} ${item}${otherCount !== undefined ? ` and ${otherCount} more` : ''}`,
  };
};

const describeMissedWrite = (read: OperationPhrases, write: OperationPhrases, facts: AnomalyFacts): string =>
  `${read.answered(buildExcerpt('without', facts))}, although ${write.name} ${write.acknowledgedBefore(read)}`;

/** The wording of 'double-cas' if a put or a delete that returned the previous value takes part. */
export const REPLACED_TWICE = {
  title: 'Value replaced twice',
  meaning: 'A value that was stored once can be replaced only once. Here two updates both say that they replaced it.',
};

export const REGISTER_KINDS = {
  'never-written': defineKind({
    title: 'Value never written',
    meaning: 'A store may answer only with values that somebody wrote. Nobody wrote this one.',
    roles: ['read'],
    sentence: ({ read }) => `${read.answered()}, but nobody ever wrote that value`,
  }),
  'failed-write-read': defineKind({
    title: 'Failed write was read',
    meaning: 'The client was told that its write had no effect. The value was read anyway.',
    roles: ['read', 'write'],
    sentence: ({ read, write }, facts) =>
      `${read.answered(buildExcerpt('with', facts))}, although ${write.name} failed${write.error}`,
  }),
  'from-the-future': defineKind({
    title: 'Value from the future',
    meaning: 'A read returned a value before anybody asked to write it.',
    roles: ['read', 'write'],
    sentence: ({ read, write }, facts) =>
      facts.read === facts.write
        ? `${read.answered()} as the previous value, but the key cannot have held that before this write`
        : `${read.answered(buildExcerpt('with', facts))}, but ${write.name} began only after that`,
  }),
  'stale-read': defineKind({
    title: 'Stale read',
    meaning:
      'A read must see every write that was acknowledged before the read began. This one returned a value that had been replaced.',
    roles: ['read', 'overwrittenBy'],
    sentence: ({ read, overwrittenBy }, facts) => describeMissedWrite(read, overwrittenBy, facts),
  }),
  'nil-after-write': defineKind({
    title: 'Acknowledged write not found',
    meaning: 'A read must see every write that was acknowledged before the read began. This one found nothing.',
    roles: ['read', 'write'],
    sentence: ({ read, write }, facts) => describeMissedWrite(read, write, facts),
  }),
  'newer-then-older': defineKind({
    title: 'Newer value, then older',
    meaning: 'Once a client has seen a new value, no later read may return the old one.',
    roles: ['read', 'newer'],
    sentence: ({ read, newer }, facts) =>
      `${read.answered(buildExcerpt('without', facts))}, although ${newer.name} ${newer.hadAnswered}, ${newer.before(read)}`,
  }),
  'lost-update': defineKind({
    title: 'Lost update',
    meaning: 'An acknowledged change must not vanish. A later operation went on as if it had never happened.',
    roles: ['read', 'lost'],
    sentence: ({ read, lost }, facts) =>
      facts.atOnce === true
        ? `${read.answered()} and replaced it, and so did ${lost.name}, which ran at the same time`
        : describeMissedWrite(read, lost, facts),
  }),
  'double-cas': defineKind({
    title: 'Two compare-and-sets from one value',
    meaning:
      'A compare-and-set replaces the value that it expects, so only one can succeed on each value. Here two did, as if two clients held one lock.',
    roles: ['second', 'first'],
    sentence: ({ first, second }) => `${first.call} and ${second.call} both replaced the same value`,
  }),
  'refused-cas': defineKind({
    title: 'Compare-and-set wrongly refused',
    meaning:
      'A compare-and-set may be refused only if the register differs from the expected value. Here it held that value throughout.',
    roles: ['read'],
    sentence: ({ read }) => `${read.call} did not match, although the expected value was there all the time`,
  }),
  'never-appended': defineKind({
    title: 'Text never appended',
    meaning: 'A string may contain only text that a client wrote or appended. No client wrote this part.',
    roles: ['read'],
    sentence: ({ read }, facts) => `${read.answered(buildExcerpt('with', facts))}, but nobody ever appended that`,
  }),
  'appended-twice': defineKind({
    title: 'Append applied twice',
    meaning: 'An append takes effect at most once, even if its client never got an answer. This one was applied again.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.answered(buildExcerpt('with', facts))} ${(facts.times ?? 0) > 1 ? `${facts.times} times` : 'once more'}, although ${other.name} can have taken effect only once`,
  }),
  'append-out-of-order': defineKind({
    title: 'Append out of order',
    meaning: 'If one append was acknowledged before another began, it comes first in the text. Here it comes second.',
    roles: ['read', 'other', 'by'],
    sentence: ({ read, other, by }) =>
      `${read.answered()}, in which ${by.name} comes first, although ${other.name} ${other.acknowledgedBefore(by)}`,
  }),
  'contradicting-reads': defineKind({
    title: 'Contradicting reads',
    meaning:
      'Nothing was removed between these two reads, so one result must contain the other. Here each lacks part of the other.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { onlyInRead, onlyInOther }) =>
      onlyInRead === undefined
        ? `${read.answered()}, but ${other.answered()}: each lacks what the other has`
        : `${read.call} found ${onlyInRead} but not ${onlyInOther}, and ${other.call} found ${onlyInOther} but not ${onlyInRead}`,
  }),
};
