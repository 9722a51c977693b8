/** What is recorded of a message's content, in either world. It is small enough to keep for every message. */

import type { Json } from '../history/operation.ts';
import type { PeerFrame } from './hosted-node.ts';

const CONTENT_CHARS_MAX = 500;
/** The room for each field. The smaller one is for messages with many long fields. */
const FIELD_CHARS = [160, 20];
const DEPTH_MAX = 3;

export function recordedContent(frame: PeerFrame): { readonly [name: string]: Json } {
  return frame.message === undefined ? summaryOf(frame) : { message: abridged(frame.message) };
}

/**
 * A copy, because a node may change a message later. Long fields are cut one by one, so that they do not hide the short
 * ones.
 */
function abridged(message: Json): Json {
  const text = JSON.stringify(message);
  if (text.length <= CONTENT_CHARS_MAX) return JSON.parse(text);
  for (const chars of text.startsWith('{') ? FIELD_CHARS : []) {
    const shorter = JSON.stringify(shortFields(message as object, chars, 1));
    if (shorter.length <= 2 * CONTENT_CHARS_MAX) return JSON.parse(shorter);
  }
  return shortField(message, CONTENT_CHARS_MAX, DEPTH_MAX);
}

const shortFields = (fields: object, chars: number, depth: number): Json =>
  Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, shortField(field ?? null, chars, depth)]));

function shortField(field: Json, chars: number, depth: number): Json {
  const text = typeof field === 'string' ? field : (JSON.stringify(field) ?? '');
  if (text.length <= chars || typeof field === 'number') return field;
  if (Array.isArray(field)) return `${field.length} items: ${text.slice(0, chars)}…`;
  if (typeof field === 'object' && depth < DEPTH_MAX) {
    const shorter = shortFields(field as object, chars, depth + 1);
    if (JSON.stringify(shorter).length <= CONTENT_CHARS_MAX) return shorter;
  }
  return `${text.slice(0, chars)}…`;
}

/** The frame's scalar fields, and the lengths of its lists and long texts. */
function summaryOf(frame: PeerFrame): { readonly [name: string]: Json } {
  const summary: { [name: string]: Json } = {};
  for (const [name, value] of Object.entries(frame)) {
    if (name === 'type' || name === 'term') continue;
    if (Array.isArray(value)) summary[name] = value.length;
    else if (typeof value === 'string' && value.length > 40) summary[name] = value.length;
    else if (typeof value !== 'object') summary[name] = value as Json;
  }
  return summary;
}
