/**
 * Checks the fencing tokens of a lease. Each grant must have a higher token than every grant that ended before it
 * began, and no two owners may get the same. An owner that renews its lease may keep its token.
 */

import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { classifyAs } from '../../explain/detection.ts';
import { ownerOf } from '../lock-owner.ts';
import type { Finding } from '../user/user-model.ts';
import type { KeyCheckResult } from '../whole/whole-model.ts';

/** Takes the grants of one key that have a token. */
export function checkTokens(granted: readonly Operation[]): KeyCheckResult {
  const grants = granted.toSorted((a, b) => a.invokedAt - b.invokedAt);
  const byEnd = grants.toSorted((a, b) => endTimeOf(a) - endTimeOf(b));
  const byToken = new Map<number | bigint, Operation>();
  // The grant with the highest token among those that ended before the current one began.
  let highest: Operation | undefined;
  let endedCount = 0;
  for (const grant of grants) {
    for (
      let earlier = byEnd[endedCount];
      earlier !== undefined && endTimeOf(earlier) < grant.invokedAt;
      earlier = byEnd[++endedCount]
    )
      if (highest === undefined || tokenOf(earlier) > tokenOf(highest)) highest = earlier;
    if (highest !== undefined && tokenOf(grant) <= tokenOf(highest) && !isRenewal(grant, highest))
      return [reportToken('token-not-higher', grant, highest)];
    const sameTokenGrant = byToken.get(tokenOf(grant));
    if (sameTokenGrant !== undefined && !isRenewal(grant, sameTokenGrant))
      return [reportToken('token-given-twice', grant, sameTokenGrant)];
    byToken.set(tokenOf(grant), grant);
  }
  // A single token shows only that one owner renewed its lease.
  const hasCompared = highest !== undefined && byToken.size > 1;
  return hasCompared ? [] : { vacuous: 'no lease was granted twice, so no tokens could be compared' };
}

/** An integer that is too large for a number comes as a string of digits, perhaps with EDN's suffix N. */
export const isToken = (result: Json): boolean =>
  typeof result === 'number' || (typeof result === 'string' && /^-?\d{1,100}N?$/.test(result));

const tokenOf = ({ result }: Operation): number | bigint =>
  typeof result === 'string'
    ? BigInt(result.replace('N', ''))
    : Number.isInteger(result)
      ? BigInt(result as number)
      : (result as number);

const isRenewal = (grant: Operation, earlier: Operation): boolean =>
  tokenOf(grant) === tokenOf(earlier) && ownerOf(grant) === ownerOf(earlier);

function reportToken(kind: 'token-not-higher' | 'token-given-twice', grant: Operation, other: Operation): Finding {
  return {
    text: `The token ${grant.result} is not higher than the token ${other.result} of an earlier owner.`,
    operations: [other, grant],
    found: classifyAs(kind, { read: grant.index, other: other.index }),
  };
}
