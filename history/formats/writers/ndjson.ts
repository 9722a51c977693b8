/** Writes our own format: one Operation (history/operation.ts) per line, as JSON. */

import type { Json, Operation } from '../../operation.ts';
import { formatExactJson, survivesStringify } from './json-number.ts';

/**
 * Writes operations as NDJSON, in chunks of about 64 kB. `checkerSettings` tell `ordeal check` how to judge the file.
 * They become a field of the first operation, so that every line is an operation.
 */
export function* writeNdjson(operations: Iterable<Operation>, checkerSettings: Json = null): Generator<string> {
  let text = '';
  let lineEnd = checkerSettings === null ? '}' : `,"ordeal/judging":${formatExactJson(checkerSettings)}}`;
  for (const operation of operations) {
    // List the fields explicitly, so that their order is the same in every file.
    const { index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node } = operation;
    const fields = { index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node };
    text += `${(survivesStringify(value) && survivesStringify(result) ? JSON.stringify(fields) : formatExactJson(fields)).slice(0, -1)}${lineEnd}\n`;
    lineEnd = '}';
    if (text.length > 65_536) {
      yield text;
      text = '';
    }
  }
  if (text !== '') yield text;
}
