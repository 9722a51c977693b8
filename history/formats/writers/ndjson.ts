/** Writes our own format: one Operation (history/operation.ts) per line, as JSON. */

import type { Json, Operation } from '../../operation.ts';
import { exactJson, isPlain } from './json-number.ts';

/**
 * Writes operations as NDJSON, in chunks of about 64 kB. `judging` becomes a field of the first, so that every line is
 * an operation.
 */
export function* writeNdjson(operations: Iterable<Operation>, judging: Json = null): Generator<string> {
  let text = '';
  let end = judging === null ? '}' : `,"ordeal/judging":${exactJson(judging)}}`;
  for (const o of operations) {
    // List the fields explicitly, so that their order is the same in every file.
    const { index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node } = o;
    const fields = { index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node };
    text += `${(isPlain(value) && isPlain(result) ? JSON.stringify(fields) : exactJson(fields)).slice(0, -1)}${end}\n`;
    end = '}';
    if (text.length > 65_536) {
      yield text;
      text = '';
    }
  }
  if (text !== '') yield text;
}
