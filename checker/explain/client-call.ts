/** Formats an operation as a call of the client's method: `write("k1", 3)`. */

import { listMethodArguments } from '../../history/declarations/questions.ts';
import type { Invocation } from '../../history/operation.ts';
import { shortJson } from '../models/history-model.ts';

export function formatClientCall(call: Invocation, formatArgument = shortJson): string {
  const { f, key } = call;
  const values = listMethodArguments(call);
  return `${f}(${(key === null ? values : [key, ...values]).map((argument) => formatArgument(argument)).join(', ')})`;
}
