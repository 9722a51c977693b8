/** Classifies a confirmed core of lock, semaphore or id operations by which requests were granted and which were refused. */

import { type Call, type Found, found, type Part } from './part.ts';

export function lockAnomaly({ calls }: Part, core: readonly Call[]): Found | null {
  const refused = core.filter(({ output }) => output === false);
  const [wrongly] = refused;
  if (wrongly !== undefined) return refused.length === 1 ? found('wrongly-refused', { read: wrongly.id }) : null;
  const acquired = core.filter(
    ({ input, output }) => input.f === 'acquire' && (output === true || typeof output === 'number'),
  );
  const released = core.filter(({ input }) => input.f === 'release');
  const [last, before] = [...acquired].sort((a, b) => b.call - a.call);
  // The core may omit a release. In that case the lock was free, and only the token is wrong.
  const wasFree = calls.some(({ input }) => input.f === 'release' && input.owner === before?.input.owner);
  if (last !== undefined && before !== undefined && wasFree && isNoHigher(last.output, before.output))
    return found('token-not-higher', { read: last.id, other: before.id });
  if (released.length === 0 && last !== undefined && before !== undefined)
    return found('two-holders', { read: last.id, other: before.id });
  const release = released.filter(({ output }) => output === true).at(-1);
  const isTooMany = released.length > core.filter(({ input }) => input.f === 'acquire').length;
  return release !== undefined && isTooMany ? found('release-without-hold', { read: release.id }) : null;
}

const isNoHigher = (token: Call['output'], before: Call['output']): boolean =>
  typeof token === 'number' && typeof before === 'number' && token <= before;

export function idAnomaly(_: Part, core: readonly Call[]): Found | null {
  const [last, before] = [...core].sort((a, b) => b.call - a.call);
  return last === undefined || before === undefined
    ? null
    : found('id-given-twice', { read: last.id, other: before.id });
}
