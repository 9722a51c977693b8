/** Keys that can be scanned. The state of a group of keys, such as k3-a and k3-b, is an object with their values. */

import type { Invocation, Json } from '../../../history/operation.ts';

const PREFIX = 'map of ';

const compareBytes = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

export const isMapRequest = ({ key }: Pick<Invocation, 'key'>): boolean => key?.startsWith(PREFIX) === true;

const groupOf = (key: Json | undefined): string => String(key).replace(/-.$/u, '');

export const spansGroups = ({ f, key, value }: Invocation): boolean =>
  f === 'scan' && isMapRequest({ key }) && new Set((value as Json[]).map(groupOf)).size > 1;

/** A request then carries its own key in its value: `[key, value]`, or for a scan `[from, to]`. */
export const toMapRequest = <Request extends Invocation>(request: Request): Request => ({
  ...request,
  key: PREFIX + groupOf(request.key),
  value: [request.key, request.value],
});

/** Returns the new state and the result. */
export function applyToMap(state: Json, { f, value }: Invocation): [state: Json, result: Json] {
  const [key, argument] = value as [string, Json];
  const values = (state ?? {}) as { readonly [key: string]: Json };
  if (f === 'read') return [state, values[key] ?? null];
  if (f !== 'scan') return [{ ...values, [key]: argument }, null];
  const entries = Object.entries(values).filter(
    ([name, held]) => held !== null && compareBytes(name, key) >= 0 && compareBytes(name, String(argument)) < 0,
  );
  return [state, entries.sort(([a], [b]) => compareBytes(a, b))];
}
