/**
 * Leases: a hold may expire, and a free key may be refused. Two things protect the resource, and each is judged if the
 * store has it: rising fencing tokens, and a stated hold time within which no other owner is granted the key.
 */

import type { Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import { found } from '../../explain/part.ts';
import type { JudgeOptions } from '../../judge-options.ts';
import { ModelError } from '../history-model.ts';
import type { Finding } from '../own-model.ts';
import { eachKey, type Findings, type WholeModel } from '../whole/whole-model.ts';
import { firstOverlap, type Hold, holdsOf, isGrant } from './holds.ts';
import { keptSomebodyOut } from './refusals.ts';
import { findInTokens, isToken } from './tokens.ts';

const STATE_HOLD_TIME = 'state how long a hold lasts, with holdMs in the system or --hold-time';
export const EXCLUSION_UNCHECKED = `exclusion was not checked, only the tokens: ${STATE_HOLD_TIME}`;
export const NOTHING_TO_CHECK = `the grants have no fencing token, and no hold time is known: ${STATE_HOLD_TIME}`;
export const GRANT_FORM = 'the fencing token as a number, true if there is none, or false';

export const leaseModel: WholeModel = {
  name: 'lease',
  summary: 'a lock whose holds may expire: one owner within --hold-time, and a higher fencing token for each new one',
  conventions:
    'acquire → the token, true or false; release. The value names the owner; the same owner may renew with the same token',
  traits: {
    holds: 'other',
    readBack: 'token',
    finalReads: 'once',
    isJudgedEarly: true,
    needsOverlap: false,
    needsLeader: true,
  },
  takes: ['holdMs', 'clockFaults'],
  expectedForm: ({ f, result }) =>
    f !== 'acquire' || typeof result === 'boolean' || isToken(result) ? null : GRANT_FORM,
  judge(operations, options) {
    const { holdMs = 0 } = options;
    if (!Number.isFinite(holdMs) || holdMs < 0)
      throw new ModelError(`holdMs must be a number of milliseconds, not ${holdMs}`);
    const hasTokens = operations.some((one) => isGrant(one) && isToken(one.result));
    return eachKey(['acquire', 'release'], (ofKey) => findInLease(ofKey, hasTokens, options))(operations, options);
  },
};

function findInLease(operations: readonly Operation[], hasTokens: boolean, options: JudgeOptions): Findings {
  const { holdMs, clockFaults = [] } = options;
  const holds = holdMs === undefined ? [] : holdsOf(operations, holdMs, clockFaults);
  const overlap = firstOverlap(holds);
  if (overlap !== null) return [heldTwice(overlap, holdMs ?? 0)];
  const grants = operations.filter(isGrant);
  const ofTokens = findInTokens(grants.filter(({ result }) => isToken(result)));
  if (Array.isArray(ofTokens) && ofTokens.length > 0) return ofTokens;
  if (hasTokens && grants.some(({ result }) => result === true))
    return 'some grants returned a fencing token, and others only true';
  if (holdMs !== undefined)
    return keptSomebodyOut(operations, holds)
      ? []
      : { vacuous: 'no acquire was refused while another owner certainly held its key, so exclusion was not tested' };
  if (!hasTokens && grants.length > 0) return { vacuous: NOTHING_TO_CHECK };
  return ofTokens;
}

function heldTwice([{ grant: first }, { grant: second, from }]: readonly [Hold, Hold], holdMs: number): Finding {
  const afterMs = Math.ceil((from - first.invokedAt) / MS);
  const text = 'Two owners held the lease at once.';
  const lasts = holdMs === 0 ? 'never expires' : `lasts at least ${holdMs} ms, counted from the call of its acquire`;
  return {
    text,
    operations: [first, second],
    found: found('lease-held-twice', { read: second.index, other: first.index }, { holdMs, afterMs }),
    argument: [
      { text, operations: [first.index, second.index] },
      { text: `The first owner's hold ${lasts}.`, operations: [first.index] },
      {
        text: `The second owner had its grant ${afterMs} ms after that acquire began, and neither had begun a release.`,
        operations: [second.index],
      },
    ],
  };
}
