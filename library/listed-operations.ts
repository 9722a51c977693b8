/**
 * Validates a list of operations that a user passes to `check`. The list is written as NDJSON and parsed by the reader
 * of history files, so that lists and files are rejected for the same mistakes.
 */

import { Readable } from 'node:stream';
import { isPlainWrite } from '../history/declarations/questions.ts';
import { readRawHistory } from '../history/files/read-history.ts';
import { parseOutcome } from '../history/formats/dialect/vocabulary.ts';
import { HistoryError } from '../history/formats/format.ts';
import { formatExactJson } from '../history/formats/writers/json-number.ts';
import { encodeBigInt } from '../history/large-integers.ts';
import type { Operation } from '../history/operation.ts';
import { describeNonJsonPart, hasToJson } from '../runtime/plain-data.ts';
import { messageOf } from '../runtime/user-code/user-results.ts';

/**
 * An operation with the fields of an NDJSON line. `index` defaults to its position, and the rest to null. Only an
 * operation without an answer may leave out its `outcome`, which is then 'info'.
 */
export type ListedOperation = Pick<Operation, 'process' | 'f' | 'invokedAt'> & Partial<Operation>;

/** Rejects with a TypeError that names the position of a mistake. */
export async function parseListedOperations(
  list: readonly ListedOperation[],
  model: string | object,
): Promise<Operation[]> {
  const lines = Array.from(list, formatLine);
  const parsed = await readRawHistory(Readable.from(Buffer.from(lines.join(''))), { format: 'ndjson', model }).catch(
    (error) => {
      if (!(error instanceof HistoryError)) throw error;
      throw error.line === null
        ? new TypeError(`check: ${error.what}`)
        : createPositionError(error.line - 1, `is invalid: ${error.what}`);
    },
  );
  const hasNumericTimes = list.every(({ invokedAt, completedAt }) =>
    [invokedAt, completedAt ?? 0].every(Number.isFinite),
  );
  return parsed.operations.objects.map((operation) => {
    // The reader normalises function names and time units. A list keeps its own.
    const listed = list[Number(parsed.lineOf(operation.index)) - 1] as ListedOperation;
    const { f, invokedAt, completedAt = null, result = null } = listed;
    return {
      ...operation,
      f,
      ...(hasNumericTimes && { invokedAt, completedAt: operation.completedAt === null ? null : completedAt }),
      ...(isAcknowledgedWrite(listed) && { result }),
    };
  });
}

function formatLine(listed: ListedOperation, position: number): string {
  const missing = (['f', 'invokedAt'] as const).find((field) => (listed?.[field] ?? null) === null);
  if (missing !== undefined) throw createPositionError(position, `has no "${missing}"`);
  const error: unknown = listed.error;
  const fields = { ...listed, ...(error instanceof Error && { error: messageOf(error) }) };
  const nonData = describeNonJsonPart(fields, (part) => typeof part === 'bigint' || hasToJson(part));
  if (nonData !== null) throw createPositionError(position, `holds ${nonData}, which is not a JSON value`);
  const line = JSON.stringify(isAcknowledgedWrite(listed) ? { ...fields, result: null } : fields, encodeBigInt);
  // JSON.stringify rounds the digits of a large number.
  return `${/\d{16}/.test(line) ? formatExactJson(JSON.parse(line)) : line}\n`;
}

/** Database drivers answer a write with "OK", which the built-in models would refuse in an exported file. */
const isAcknowledgedWrite = ({ f, outcome, result }: ListedOperation): boolean =>
  outcome === 'ok' && isPlainWrite({ f }) && typeof result === 'string' && parseOutcome(result) === 'ok';

const createPositionError = (position: number, what: string): TypeError =>
  new TypeError(`check: the operation at position ${position} ${what}`);
