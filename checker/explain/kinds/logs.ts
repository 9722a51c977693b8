/** Anomalies of append-only logs. In each, one operation shows a message at an offset, and another contradicts it. */

import type { AnomalyFacts } from '../../../history/schemas/anomaly-facts.ts';
import { defineKind } from './kind.ts';

/** The sentence states the problem, and then the two operations that show it. */
const defineLogKind = (title: string, meaning: string, describeProblem: (facts: AnomalyFacts, log: string) => string) =>
  defineKind({
    title,
    meaning,
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${describeProblem(facts, read.object ?? 'the log')}: ${other.name} has ${facts.message} at offset ${facts.offset}, but ${read.call} ${facts.claim}`,
    headline: ({ read }, facts) => describeProblem(facts, read.object ?? 'the log'),
  });

export const LOG_KINDS = {
  'lost-message': defineLogKind(
    'Lost message',
    'A message that was acknowledged or polled must stay in the log, on every node. This one is missing.',
    ({ message }, log) => `message ${message} is missing from ${log}`,
  ),
  'duplicate-message': defineLogKind(
    'Duplicate message',
    'A message that was appended once is in the log twice. Often a client library has repeated a request that had taken effect.',
    ({ message }, log) => `message ${message} is in ${log} twice`,
  ),
  'reordered-message': defineLogKind(
    'Messages out of order',
    "A log keeps each client's messages in the order of their appends, and a poll returns them by rising offset.",
    ({ message }, log) => `message ${message} of ${log} is out of order`,
  ),
  'skipped-message': defineLogKind(
    'Skipped message',
    'A poll must return an unbroken part of the log. This one left out a message that was acknowledged or polled.',
    ({ message }, log) => `a poll of ${log} skipped message ${message}`,
  ),
  'offset-conflict': defineLogKind(
    'Two messages at one offset',
    'An offset names one message for good. Either nodes disagree about the log, or a message was lost and its offset given out again.',
    ({ message, offset, rival = 'another' }, log) =>
      `offset ${offset} of ${log} was given to two messages, ${message} and ${rival}`,
  ),
  'lost-commit': defineKind({
    title: 'Lost commit',
    meaning:
      'Once a commit of an offset is acknowledged, every node must come to list it. Otherwise a new consumer gets messages again that were already processed.',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${other.name} ${other.acknowledgedBefore(read)}, but ${read.answered()}`,
  }),
  'commit-too-high': defineKind({
    title: 'Offset that nobody committed',
    meaning:
      'A new consumer starts at the committed offset. If that is too high, it skips messages that nobody has processed.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { message, offset }) =>
      `${read.answered()}, but no client had committed as far as offset ${offset}, where ${other.name} has message ${message}`,
  }),
};
