/**
 * Classifies violations of linearizability in locks, semaphores and unique ids, for explain.ts. The generators scan a
 * whole partition of a lock with fencing tokens. The other exports classify a core, a small subhistory that is known
 * not to be linearizable. In every anomaly, the role `read` is the operation with the impossible answer.
 */

import {
  type CheckedCall,
  type ClassifiedAnomaly,
  classifyAs,
  endOf,
  isBefore,
  type RejectedPartition,
  startOf,
  withPremises,
} from './detection.ts';

/**
 * Finds two grants whose owners had no release that could have come between them. Refusals near them would only obscure
 * that.
 */
export function* findTwoHolders({ calls, isOutOfTime }: RejectedPartition): Iterable<ClassifiedAnomaly> {
  // An output is a token for a grant, false for a refusal, and undefined if unknown.
  const releases = new Map<CheckedCall['input']['owner'], CheckedCall[]>();
  for (const call of calls)
    if (call.input.f === 'release' && call.output !== false) releases.getOrInsert(call.input.owner, []).push(call);
  const mayHandOver = (from: CheckedCall, to: CheckedCall): boolean =>
    startOf(from) <= endOf(to) &&
    (releases.get(from.input.owner) ?? []).some(
      (release) => endOf(release) >= startOf(from) && startOf(release) <= endOf(to),
    );
  const grants = calls.filter(({ output }) => typeof output === 'number').sort((a, b) => startOf(a) - startOf(b));
  for (const [index, second] of grants.entries()) {
    const first = grants[index - 1];
    if (isOutOfTime()) return;
    if (first !== undefined && !mayHandOver(first, second) && !mayHandOver(second, first))
      yield classifyAs('two-holders', { read: second.id, other: first.id }, {}, [first, second]);
  }
}

/** Finds a token that is no higher than one given out before. No timed-out request can excuse that. */
export function* findTokensNotHigher({ calls }: RejectedPartition): Iterable<ClassifiedAnomaly> {
  const grants = calls.filter(({ output }) => typeof output === 'number');
  const byReturn = grants.toSorted((a, b) => endOf(a) - endOf(b));
  let highest: CheckedCall | undefined;
  let returned = 0;
  for (const grant of grants) {
    for (let next = byReturn[returned]; next !== undefined && isBefore(next, grant); next = byReturn[++returned])
      if (!isNoHigher(next.output, highest?.output)) highest = next;
    if (highest !== undefined && isNoHigher(grant.output, highest.output))
      yield classifyAs('token-not-higher', { read: grant.id, other: highest.id }, {}, [highest, grant]);
  }
}

/**
 * Adds the whole core as premises, the operations for the report to name. Unlike a value that was read, a lock's answer
 * does not identify the earlier request that caused it.
 */
export function classifyLockCore(part: RejectedPartition, core: readonly CheckedCall[]): ClassifiedAnomaly | null {
  const anomaly = classify(part, core);
  return anomaly && withPremises(anomaly, core);
}

/**
 * The first rule that applies decides:
 * 1. If the core has one refusal, that refusal is wrong. With several, no kind fits.
 * 2. If the last grant's token is no higher than the previous one, whose owner has a release, the token is wrong.
 * 3. Two grants without a release are two holders.
 * 4. With more releases than acquires, the last successful release held nothing.
 */
function classify({ calls }: RejectedPartition, core: readonly CheckedCall[]): ClassifiedAnomaly | null {
  const refused = core.filter(({ output }) => output === false);
  const [firstRefused] = refused;
  if (firstRefused !== undefined)
    return refused.length === 1 ? classifyAs('wrongly-refused', { read: firstRefused.id }) : null;
  const acquired = core.filter(
    ({ input, output }) => input.f === 'acquire' && (output === true || typeof output === 'number'),
  );
  const released = core.filter(({ input }) => input.f === 'release');
  const [last, previous] = [...acquired].sort((a, b) => startOf(b) - startOf(a));
  // The core may omit a release. In that case the lock was free, and only the token is wrong.
  const wasFree = calls.some(({ input }) => input.f === 'release' && input.owner === previous?.input.owner);
  if (last !== undefined && previous !== undefined && wasFree && isNoHigher(last.output, previous.output))
    return classifyAs('token-not-higher', { read: last.id, other: previous.id });
  if (released.length === 0 && last !== undefined && previous !== undefined)
    return classifyAs('two-holders', { read: last.id, other: previous.id });
  const release = released.filter(({ output }) => output === true).at(-1);
  const hasExtraRelease = released.length > core.filter(({ input }) => input.f === 'acquire').length;
  return release !== undefined && hasExtraRelease ? classifyAs('release-without-hold', { read: release.id }) : null;
}

const isNoHigher = (token: CheckedCall['output'], previous: CheckedCall['output']): boolean =>
  typeof token === 'number' && typeof previous === 'number' && token <= previous;

export function classifyIdCore(_: RejectedPartition, core: readonly CheckedCall[]): ClassifiedAnomaly | null {
  const [last, previous] = [...core].sort((a, b) => startOf(b) - startOf(a));
  return last === undefined || previous === undefined
    ? null
    : classifyAs('id-given-twice', { read: last.id, other: previous.id });
}
