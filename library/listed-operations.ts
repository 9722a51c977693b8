/** Reads a list of operations with the reader of history files, so that both refuse the same mistakes. */

import { Readable } from 'node:stream';
import { readRecorded } from '../history/files/read-history.ts';
import { outcomeOf } from '../history/formats/dialect/words.ts';
import { HistoryError } from '../history/formats/format.ts';
import type { Operation } from '../history/operation.ts';
import { hasJsonForm, nonDataIn, throughJson } from '../runtime/plain-data.ts';
import { messageOf } from '../runtime/user-code/user-answers.ts';

/**
 * An operation with the fields of an NDJSON line. `index` defaults to its position, and the rest to null. Only an
 * operation without an answer may leave out its `outcome`, which is then 'info'.
 */
export type ListedOperation = Pick<Operation, 'process' | 'f' | 'invokedAt'> & Partial<Operation>;

/** Rejects with a TypeError that names the position of a mistake. */
export async function listedOperations(list: readonly ListedOperation[], isOwnModel: boolean): Promise<Operation[]> {
  const lines = Array.from(list, (listed, position) => lineOf(listed, position, isOwnModel));
  const read = await readRecorded(Readable.from(Buffer.from(lines.join(''))), { format: 'ndjson' }).catch((error) => {
    if (!(error instanceof HistoryError)) throw error;
    throw error.line === null
      ? new TypeError(`check: ${error.what}`)
      : wrong(error.line - 1, `is invalid: ${error.what}`);
  });
  const hasNumbers = list.every(({ invokedAt, completedAt }) => [invokedAt, completedAt ?? 0].every(Number.isFinite));
  return read.operations.map((operation) => {
    // The reader standardises names and units, but a user's model expects its own.
    const listed = list[Number(read.lineOf(operation.index)) - 1] as ListedOperation;
    const { f, invokedAt, completedAt = null, result = null } = listed;
    return {
      ...operation,
      f,
      ...(hasNumbers && { invokedAt, completedAt: operation.completedAt === null ? null : completedAt }),
      ...(hasFreeResult(listed, isOwnModel) && { result: throughJson(result) }),
    };
  });
}

function lineOf(listed: ListedOperation, position: number, isOwnModel: boolean): string {
  const missing = (['f', 'invokedAt'] as const).find((field) => (listed?.[field] ?? null) === null);
  if (missing !== undefined) throw wrong(position, `has no "${missing}"`);
  const error: unknown = listed.error;
  const fields = { ...listed, ...(error instanceof Error && { error: messageOf(error) }) };
  const nonData = nonDataIn(fields, hasJsonForm);
  if (nonData !== null) throw wrong(position, `holds ${nonData}, which is not a JSON value`);
  return `${JSON.stringify(hasFreeResult(listed, isOwnModel) ? { ...fields, result: null } : fields)}\n`;
}

/** In a file, a write's result must repeat its value. A driver answers "OK", and a user's model may expect anything. */
function hasFreeResult({ f, outcome, result }: ListedOperation, isOwnModel: boolean): boolean {
  if (outcome !== 'ok' || result === undefined) return false;
  return isOwnModel || (f === 'write' && typeof result === 'string' && outcomeOf(result) === 'ok');
}

const wrong = (position: number, what: string): TypeError =>
  new TypeError(`check: the operation at position ${position} ${what}`);
