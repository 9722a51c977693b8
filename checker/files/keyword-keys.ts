/** JSON has no keywords, so `--initial '{"m":3}'` names the key `:m` of a history whose keys are all keywords. */

import type { OperationColumns } from '../../history/columns.ts';
import { KnownKeys } from '../../history/declarations/key-reads.ts';
import { rangeOf } from '../../history/declarations/keys-and-values.ts';
import { isRecord } from '../../history/operation.ts';
import type { FileCheckOptions } from './checked-file.ts';

const isKeyword = (key: string): boolean => key.startsWith(':');

/** Returns the options with the keys of `initial` spelt as in the history. */
export function matchKeywordKeys(options: FileCheckOptions, history: OperationColumns): FileCheckOptions {
  const { initial = null, model } = options;
  if (!isRecord(initial) || typeof model === 'object' || Object.keys(initial).some(isKeyword)) return options;
  const operations = history.objects;
  const keys = new Set([...new KnownKeys(operations).all, ...operations.flatMap(({ key }) => key ?? [])]);
  if (keys.size === 0 || ![...keys].every(isKeyword)) return options;
  const entries = Object.entries(initial).map(([name, value]) => [`:${name}`, value] as const);
  // An object that names no key is a stored value, unless a range may hold its keys.
  const namesKeys = entries.some(([key]) => keys.has(key)) || operations.some((call) => rangeOf(call) !== null);
  return namesKeys ? { ...options, initial: Object.fromEntries(entries) } : options;
}
