/** The client of the descriptions that speak HTTP. */

import type { Json } from '../../../history/operation.ts';
import { LARGE_VALUE_BYTES, offeredWorkloads, scanNameOf } from '../case.ts';
import { METHODS, showsData } from '../store/data-types.ts';
import { REFUSED } from '../store/http.ts';
import type { Request } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';
import { makes } from './mistakes.ts';

const SCAN = scanNameOf(thisCase);
const offered = new Set(offeredWorkloads(thisCase).flatMap((workload) => METHODS[workload]));

export const methods = [
  ...[...offered].map((f) => (f === 'scan' ? SCAN : f)),
  ...(thisCase.offersDelete ? ['delete'] : []),
];

let writeCount = 0;
/** The clients that have left the end of a large answer unread, and will take it for their next answer. */
const outOfStep = new Set<string>();

export class Refusal extends Error {}

/** Returns the response as it is, unless the client has a mistake. */
export async function call(url: string, client: string, method: string, given: readonly Json[]): Promise<unknown> {
  const f = method === SCAN ? 'scan' : method;
  const [key = null, ...values] = typeof given[0] === 'string' ? given : [null, ...given];
  const request: Request = {
    client,
    f,
    key: key as string | null,
    value: ['cas', 'watch'].includes(f) ? values : (values[0] ?? null),
  };
  // This client reports a dropped write with false, instead of throwing.
  if (
    ['write', 'put', 'enqueue'].includes(f) &&
    thisCase.model === null &&
    ++writeCount % 8 === 0 &&
    makes('client-returns-false')
  )
    return false;
  if (outOfStep.delete(client)) {
    if (f === 'write') return null;
    throw new SyntaxError('the answer cannot be parsed');
  }
  const response = await fetch(`${url}/do/${encodeURIComponent(JSON.stringify(request))}`).catch((error) => {
    throw error.cause?.code === 'ECONNREFUSED' ? new Refusal('the node is down') : error;
  });
  if (response.status === REFUSED) throw new Refusal('the store refused');
  if (!showsData(f)) return response;
  if (makes('client-falls-out-of-step') && (await response.clone().text()).length >= LARGE_VALUE_BYTES)
    outOfStep.add(client);
  if (makes('client-throws')) throw new TypeError('response.jsno is not a function');
  // The preflight does not read this key.
  if (String(key).endsWith('k3') && makes('client-has-typo')) throw new TypeError('value.trimm is not a function');
  if (makes('client-returns-nothing')) return undefined;
  if (makes('client-wraps-result')) return { value: await resultIn(response) };
  if (makes('client-does-not-parse')) return JSON.stringify(await resultIn(response));
  return response;
}

/** Each text of the workload `kv` ends with a space, and a large value begins with "v". No JSON here does. */
export async function resultIn(response: Response): Promise<Json> {
  const text = await response.text();
  return text.endsWith(' ') || text.startsWith('v') ? text : JSON.parse(text || 'null');
}
