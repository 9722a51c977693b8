/** Keys that can be scanned. The state of a group of keys, such as k3-a and k3-b, is an object with their values. */

import type { Invocation, Json } from '../../../history/operation.ts';

const PREFIX = 'map of ';

export const isMapRequest = ({ key }: Pick<Invocation, 'key'>): boolean => key?.startsWith(PREFIX) === true;

/** A request then carries its own key in its value: `[key, value]`, or for a scan `[from, to]`. */
export const toMapRequest = <Request extends Invocation>(request: Request): Request => ({
  ...request,
  key: PREFIX + request.key?.replace(/-[a-z]$/, ''),
  value: [request.key, request.value],
});

/** Returns the new state and the result. */
export function applyToMap(state: Json, { f, value }: Invocation): [state: Json, result: Json] {
  const [key, argument] = value as [string, Json];
  const values = (state ?? {}) as { readonly [key: string]: Json };
  if (f !== 'scan') return [{ ...values, [key]: argument }, null];
  const entries = Object.entries(values).filter(
    ([name, held]) => held !== null && name >= key && name < String(argument),
  );
  return [state, entries.sort(([a], [b]) => (a < b ? -1 : 1))];
}
