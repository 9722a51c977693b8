/** Anomalies of change feeds. `change` names an event, as in "the delete of k1-a". */

import type { AnomalyFacts } from '../../../history/schemas/anomaly-facts.ts';
import { defineKind, type OperationPhrases } from './kind.ts';

/** A transaction has no key, and its name does not say which of its steps is meant. */
const nameChange = (call: OperationPhrases, { change }: AnomalyFacts): string =>
  call.object === null ? `${change} in ${call.name}` : call.name;

/** The change that a watch left out. `other` is its write, or another watch that delivered it. */
const describeSkipped = (other: OperationPhrases, facts: AnomalyFacts): string =>
  facts.isShownByWrite
    ? `${nameChange(other, facts)}, which has revision ${facts.revision}`
    : `${facts.change}, which ${other.name} delivered at revision ${facts.revision}`;

export const WATCH_KINDS = {
  'skipped-event': defineKind({
    title: 'Skipped event',
    meaning:
      'A watch must deliver every change after its start revision, or be refused as compacted. This one went on without a change that the store has shown elsewhere.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} ${facts.next === facts.revision ? 'delivered' : 'went on to'} revision ${facts.next} without ${describeSkipped(other, facts)}`,
  }),
  'early-progress': defineKind({
    title: 'Early progress notification',
    meaning:
      'A progress notification promises that all events up to its revision were delivered. A watcher that resumes from this one misses a change.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} reported progress up to revision ${facts.next} before it had delivered ${describeSkipped(other, facts)}`,
  }),
  'missing-event': defineKind({
    title: 'Change without an event',
    meaning:
      'Every acknowledged write, and every delete of an existing key, must reach the watchers. They received the changes around this one, but no event for it.',
    roles: ['read', 'other', 'later'],
    sentence: ({ read, other, later }, facts) =>
      `${nameChange(other, facts)} got no event, although it was acknowledged before ${later.name} began, and ${read.call} reached that change at revision ${facts.revision}`,
  }),
  'reordered-event': defineKind({
    title: 'Event repeated or out of order',
    meaning:
      'A watch delivers each event once, by rising revision, and none from before its start. This one went back to a revision that it had passed.',
    roles: ['read'],
    sentence: ({ read }, { change, revision, position }) =>
      `${read.call} delivered ${change} at revision ${revision}, although it already stood at revision ${position}`,
  }),
  'duplicate-event': defineKind({
    title: 'One write at two revisions',
    meaning:
      'A write has one revision. Either the store applied this one twice, or its nodes disagree about the order.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { change, revision, otherRevision }) =>
      `${read.call} has ${change} at revision ${revision}, but ${other.name} has it at revision ${otherRevision}`,
  }),
  'revision-conflict': defineKind({
    title: 'Two changes at one revision',
    meaning:
      'A revision names one change or transaction for good. Either nodes disagree about the order, or a change was lost and its revision given out again.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { change, revision, rival }) =>
      `${read.call} has ${change} at revision ${revision}, where ${other.name} has ${rival}`,
  }),
  'reordered-changes': defineKind({
    title: 'Revisions out of order',
    meaning: 'A change that begins after another change has taken effect must get a higher revision.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { change, revision, otherRevision, isShownByWrite }) =>
      isShownByWrite
        ? `${read.call} got revision ${revision}, although ${other.name}, which has revision ${otherRevision}, ${other.acknowledgedBefore(read)}`
        : `${read.call} got revision ${revision}, although ${other.name} had delivered ${change} at revision ${otherRevision} ${other.before(read)}`,
  }),
  'unexplained-event': defineKind({
    title: 'Event without a change',
    meaning: "Each event must come from a write or delete in the watch's range that had begun and did not fail.",
    roles: ['read'],
    sentence: ({ read }, { change, revision, why }) =>
      `${read.call} delivered ${change} at revision ${revision}, but ${why}`,
  }),
  'stalled-watch': defineKind({
    title: 'Stalled watch',
    meaning:
      'Events may be late. But once the store has recovered, a watch must catch up, or end with an error. This one stayed silent.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { change, isShownByWrite }) =>
      isShownByWrite
        ? `${read.call} still had no event for ${other.name}, which ${other.acknowledgedBefore(read)}`
        : `${read.call} still had no event for ${change}, which ${other.name} had delivered ${other.before(read)}`,
  }),
};
