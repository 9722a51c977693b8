/**
 * Interprets the recorded messages between nodes, for a report's diagram and log. Their fields are named by whoever
 * wrote the nodes, so these functions guess from common spellings. A record's `detail` holds either the whole `message`
 * or a summary.
 */

import { collectScalars, isRecord, type Json } from '../../../history/operation.ts';
import { type MessageRecord, STILL_IN_FLIGHT } from '../../../history/trial-records.ts';
import { truncate } from '../../../runtime/text.ts';

/** The message's own fields, without its type. */
export function contentOf({ detail }: MessageRecord): { readonly [name: string]: Json } {
  if (!isRecord(detail)) return {};
  const { loss: _loss, lostAt: _lostAt, message, ...summary } = detail;
  if (message === undefined) return summary;
  if (!isRecord(message)) return { content: message };
  const { type: _type, ...fields } = message;
  return fields;
}

/** A list that has to be cut still shows its length. */
export function formatMessageField(field: Json, charsMax: number): string {
  const text = typeof field === 'string' ? field : JSON.stringify(field);
  return truncate(Array.isArray(field) && text.length > charsMax ? `${field.length} items: ${text}` : text, charsMax);
}

export function termOf(message: MessageRecord): number | null {
  const { term } = contentOf(message);
  return typeof term === 'number' ? term : message.term || null;
}

/** When it arrived, or when it was sent if it never did. */
export const timeOf = ({ arrivedAt, sentAt }: MessageRecord): number => arrivedAt ?? sentAt;

/** Neither delivered nor lost, because the trial ended first. */
export const isStillInFlight = ({ detail }: MessageRecord): boolean => detail?.loss === STILL_IN_FLIGHT;

/** Maps the transport's code for why a message was lost to a description. */
const LOSS_REASONS: ReadonlyMap<unknown, string> = new Map([
  ['cut', 'the link was cut'],
  ['dropped', 'a fault dropped it'],
  ['link-full', 'too many messages were under way'],
  ['link closed', 'its connection was closed'],
]);

/** What became of a message that did not arrive. */
export function describeUndelivered(message: MessageRecord): string {
  if (isStillInFlight(message)) return 'still under way';
  const loss = message.detail?.loss;
  const reason = String(loss).startsWith(`${message.to} is `) ? `${message.to} was down` : LOSS_REASONS.get(loss);
  return reason === undefined ? 'never arrived' : `never arrived (${reason})`;
}

/** Fields that number the messages and say nothing else. */
const SEQUENCE_FIELDS = /^(msg_id|in_reply_to|round|seq)$/;

const payloadValuesOf = (message: MessageRecord): Json[] =>
  Object.entries(contentOf(message)).flatMap(([name, field]) => (SEQUENCE_FIELDS.test(name) ? [] : [field]));

/** Equal for a message and its repetitions, such as heartbeats. */
export function signatureOf(message: MessageRecord): string {
  const { from, to, type, term, arrivedAt } = message;
  return JSON.stringify([from, to, type, term, arrivedAt === null, payloadValuesOf(message)]);
}

/** Whether the message holds this value. A message that was recorded as a summary holds none. */
export function containsValue(message: MessageRecord, value: Json): boolean {
  return message.detail?.message !== undefined && collectScalars(payloadValuesOf(message)).includes(value);
}

/** Whether this is a Raft leader's message with the log entry at `index`. */
export function carriesEntry(message: MessageRecord, index: number): boolean {
  const content = contentOf(message);
  // Matches "prev", "prevLogIndex", "prev_log_idx" and the like.
  const [, prevLogIndex] = Object.entries(content).find(([name]) => /^prev(.*(index|idx))?$/i.test(name)) ?? [];
  const { entries } = content;
  // A long list is recorded as its length, or as a text that begins with it.
  const length = Array.isArray(entries)
    ? entries.length
    : Number.parseInt(JSON.stringify(entries ?? 0).replace('"', ''), 10);
  return typeof prevLogIndex === 'number' && prevLogIndex < index && index <= prevLogIndex + length;
}
