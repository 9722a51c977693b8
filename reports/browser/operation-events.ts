/** Lists what an operation's node sent, received, wrote and synced while the operation ran. */

import { endTimeOf, type Operation } from '../../history/operation.ts';
import { pluralize } from '../../runtime/text.ts';
import {
  formatEntry,
  listNamedKeys,
  sortByTime,
  toCompletionEntry,
  toInvocationEntry,
  toMessageEntry,
} from '../log/entries.ts';
import { createWordMatcher, toWireKeys } from '../log/filter.ts';
import type { PageData } from '../trial/page-data/page-data.ts';
import { createElement } from './element.ts';

/** Events just after the answer matter too, such as a sync that came too late. */
const AFTER_ANSWER_NS = 5e6;
const EVENTS_MAX = 60;

/** Empty if the operation has no node, or the trial recorded neither messages nor I/O events. */
export function createOperationEvents({ messages, io, totals, trial }: PageData, operation: Operation): HTMLElement[] {
  const { node, invokedAt, completedAt } = operation;
  if (node === null || messages.length + io.entries.length === 0) return [];
  const isDuring = (at: number): boolean => at >= invokedAt && at <= endTimeOf(operation) + AFTER_ANSWER_NS;
  const events = sortByTime([
    ...messages.flatMap((message) => {
      const at = message.from === node ? message.sentAt : (message.arrivedAt ?? message.sentAt);
      return [message.from, message.to].includes(node) && isDuring(at) ? { ...toMessageEntry(message), at, node } : [];
    }),
    ...io.entries.filter((entry) => entry.node === node && isDuring(entry.at)),
  ]);
  // A busy node serves other calls first, so begin where the key first appears.
  const namesKey = createWordMatcher(toWireKeys(listNamedKeys(operation), trial.system));
  const first = Math.max(
    0,
    events.findIndex(({ text }) => namesKey(text)),
  );
  const shown = events.slice(first, first + EVENTS_MAX);
  const answer = completedAt === null ? [] : [toCompletionEntry(operation)];
  const rows = sortByTime([toInvocationEntry(operation), ...shown, ...answer]).map((entry) =>
    createElement(
      'span',
      { class: `entry-${entry.kind}${namesKey(entry.text) ? ' of-operation' : ''}` },
      formatEntry(entry, 0),
    ),
  );
  const notes = [
    shown.length < events.length && `${shown.length} of ${pluralize(events.length, 'event')}.`,
    events.length > 0 ? 'Bold ones name the key; any may belong to another operation.' : 'This page has none.',
    (!io.isComplete || messages.length < totals.messages) && 'The page holds only a part of the trial’s events.',
  ];
  return [
    createElement('h3', {}, `${messages.length > 0 ? 'Messages' : 'Events'} of ${node} at that time`),
    ...(events.length === 0 ? [] : [createElement('pre', { class: 'entries events', tabindex: '0' }, ...rows)]),
    createElement('p', { class: 'note' }, notes.filter(Boolean).join(' ')),
  ];
}
