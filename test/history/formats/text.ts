/** Reads histories from short strings, and builds operations with defaults. */

import { Readable } from 'node:stream';
import { type ReadHistoryOptions, readHistory } from '../../../history/files/read-history.ts';
import type { Operation } from '../../../history/operation.ts';

export const readText = (text: string | Buffer, options?: ReadHistoryOptions): ReturnType<typeof readHistory> =>
  readHistory(Readable.from([Buffer.from(text)]), options);

/** Defaults to a read of null from time 0 to 5. */
export const operation = (fields: Partial<Operation>): Operation => ({
  index: 0,
  process: 0,
  f: 'read',
  key: null,
  value: null,
  outcome: 'ok',
  result: null,
  error: null,
  invokedAt: 0,
  completedAt: 5,
  node: null,
  ...fields,
});
