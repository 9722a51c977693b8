/**
 * The reader finds fields, pairs events and reads times and statuses. These rules say what it takes for each call's
 * name, argument and answer: literal.ts keeps them as they are, and history/conventions/ rewrites them.
 */

import type { HistoryBuilder } from './builder/builder.ts';
import type { CallReader } from './builder/call-reader.ts';
import type { RecordFields } from './dialect/fields.ts';
import type { ReplyDetector } from './dialect/nested.ts';
import type { ShapeWeigher } from './dialect/shapes.ts';
import type { UnreadField } from './doubts/unread-fields.ts';

export interface ValueRules {
  readonly weighShape: ShapeWeigher;
  createCallReader(builder: HistoryBuilder): CallReader;
  /** Without it, requests and replies stay whole. */
  createReplyDetector?(fields: RecordFields): ReplyDetector;
  /** Moves unknown fields into the operations, once the file is read. Throws HistoryError. */
  adoptFields?(fields: readonly UnreadField[], builder: HistoryBuilder): void;
}
