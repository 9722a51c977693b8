/** Formats an operation as a call of the client's method: `write("k1", 3)`. */

import type { Invocation, Json } from '../../history/operation.ts';
import { shortJson } from '../models/history-model.ts';

export function formatClientCall({ f, key, value }: Invocation, formatArgument = shortJson): string {
  const values: readonly Json[] = f === 'cas' && Array.isArray(value) ? value : value === null ? [] : [value];
  return `${f}(${(key === null ? values : [key, ...values]).map((argument) => formatArgument(argument)).join(', ')})`;
}
