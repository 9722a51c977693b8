/**
 * Classifies a confirmed core of lock, semaphore or id operations by which requests were granted and which were
 * refused.
 */

import { pushToGroup } from '../../history/lists.ts';
import { type Call, endOf, type Found, found, isBefore, type Part, withPremises } from './part.ts';

/**
 * Finds two grants whose owners had no release that could have come between them. Refusals near them would only obscure
 * that.
 */
export function* twoHolders({ calls, isOver }: Part): Iterable<Found> {
  const releases = new Map<Call['input']['owner'], Call[]>();
  for (const call of calls)
    if (call.input.f === 'release' && call.output !== false) pushToGroup(releases, call.input.owner, call);
  const mayHandOver = (from: Call, to: Call): boolean =>
    from.call <= endOf(to) &&
    (releases.get(from.input.owner) ?? []).some((release) => endOf(release) >= from.call && release.call <= endOf(to));
  const grants = calls.filter(({ output }) => typeof output === 'number').sort((a, b) => a.call - b.call);
  for (const [at, second] of grants.entries()) {
    const first = grants[at - 1];
    if (isOver()) return;
    if (first !== undefined && !mayHandOver(first, second) && !mayHandOver(second, first))
      yield found('two-holders', { read: second.id, other: first.id }, {}, [first, second]);
  }
}

/** Finds a token that is no higher than one given out before. No timed-out request can excuse that. */
export function* tokensNotHigher({ calls }: Part): Iterable<Found> {
  const grants = calls.filter(({ output }) => typeof output === 'number');
  const byReturn = grants.toSorted((a, b) => endOf(a) - endOf(b));
  let highest: Call | undefined;
  let returned = 0;
  for (const grant of grants) {
    for (let next = byReturn[returned]; next !== undefined && isBefore(next, grant); next = byReturn[++returned])
      if (!isNoHigher(next.output, highest?.output)) highest = next;
    if (highest !== undefined && isNoHigher(grant.output, highest.output))
      yield found('token-not-higher', { read: grant.id, other: highest.id }, {}, [highest, grant]);
  }
}

/** An answer of a lock has no value that points to an earlier request, so the sentence names the whole core. */
export function lockAnomaly(part: Part, core: readonly Call[]): Found | null {
  const anomaly = classify(part, core);
  return anomaly && withPremises(anomaly, core);
}

function classify({ calls }: Part, core: readonly Call[]): Found | null {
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
