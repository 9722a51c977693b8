/** Shortens a message between nodes for the trial's record, so that every message can be kept. */

import type { Json } from '../history/operation.ts';
import type { PeerFrame } from './hosted-node.ts';

const CONTENT_CHARS_MAX = 500;
/** The length limits for each field, tried in order. The smaller one is for messages with many long fields. */
const FIELD_CHAR_LIMITS = [160, 20];
const DEPTH_MAX = 3;
const SUMMARY_TEXT_CHARS_MAX = 40;

export function summarizeFrame(frame: PeerFrame): { readonly [name: string]: Json } {
  return frame.message === undefined ? summarizeFields(frame) : { message: abridgeMessage(frame.message) };
}

/**
 * Returns a copy, because a node may change a message later. Long fields are truncated one by one, so that they do not
 * hide the short ones.
 */
function abridgeMessage(message: Json): Json {
  const text = JSON.stringify(message);
  if (text.length <= CONTENT_CHARS_MAX) return JSON.parse(text);
  for (const charsMax of text.startsWith('{') ? FIELD_CHAR_LIMITS : []) {
    const shorter = JSON.stringify(shortenFields(message as object, charsMax, 1));
    if (shorter.length <= 2 * CONTENT_CHARS_MAX) return JSON.parse(shorter);
  }
  return shortenField(message, CONTENT_CHARS_MAX, DEPTH_MAX);
}

const shortenFields = (fields: object, charsMax: number, depth: number): Json =>
  Object.fromEntries(
    Object.entries(fields).map(([name, field]) => [name, shortenField(field ?? null, charsMax, depth)]),
  );

function shortenField(field: Json, charsMax: number, depth: number): Json {
  const text = typeof field === 'string' ? field : (JSON.stringify(field) ?? '');
  if (text.length <= charsMax || typeof field === 'number') return field;
  if (Array.isArray(field)) return `${field.length} items: ${text.slice(0, charsMax)}…`;
  if (typeof field === 'object' && depth < DEPTH_MAX) {
    const shorter = shortenFields(field as object, charsMax, depth + 1);
    if (JSON.stringify(shorter).length <= CONTENT_CHARS_MAX) return shorter;
  }
  return `${text.slice(0, charsMax)}…`;
}

/** The frame's scalar fields, and the lengths of its lists and long texts. */
function summarizeFields(frame: PeerFrame): { readonly [name: string]: Json } {
  const summary: { [name: string]: Json } = {};
  for (const [name, value] of Object.entries(frame)) {
    if (name === 'type' || name === 'term') continue;
    if (Array.isArray(value)) summary[name] = value.length;
    else if (typeof value === 'string' && value.length > SUMMARY_TEXT_CHARS_MAX) summary[name] = value.length;
    else if (typeof value !== 'object') summary[name] = value as Json;
  }
  return summary;
}
