/**
 * Leases: a hold may expire, and a free key may be refused. Two things protect the resource, and each is judged if the
 * store has it: rising fencing tokens, and a stated hold time within which no other owner is granted the key.
 */

import type { Operation } from '../../../history/operation.ts';
import { because, buildVerdictReasons } from '../../../history/reasons/reason.ts';
import { MS } from '../../../history/time-units.ts';
import { classifyAs } from '../../explain/detection.ts';
import { ModelError } from '../history-model.ts';
import { ARGUMENT, ARGUMENT_AND_ANSWER } from '../judged-parts.ts';
import type { Finding } from '../user/user-model.ts';
import { createPerKeyJudge, type KeyCheckResult, type WholeModel } from '../whole/whole-model.ts';
import {
  computeHolds,
  findFirstOverlap,
  type HoldOverlap,
  isGrant,
  isRefusedRelease,
  type LeaseHold,
} from './holds.ts';
import { hasContention } from './refusals.ts';
import { checkTokens, isToken } from './tokens.ts';

const HOLD_TIME_ADVICE = 'state how long a hold lasts, with holdMs in the system or --hold-time';
export const EXCLUSION_UNCHECKED = `exclusion was not checked, only the tokens: ${HOLD_TIME_ADVICE}`;
export const NOTHING_TO_CHECK = `the grants have no fencing token, and no hold time is known: ${HOLD_TIME_ADVICE}`;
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
  acceptedOptions: ['holdMs', 'clockFaults'],
  reads: { acquire: ARGUMENT_AND_ANSWER, release: ARGUMENT },
  expectedForm: ({ f, result }) =>
    f !== 'acquire' || typeof result === 'boolean' || isToken(result) ? null : GRANT_FORM,
  judge(operations, options) {
    const { holdMs, clockFaults = [] } = options;
    if (holdMs !== undefined && (!Number.isFinite(holdMs) || holdMs < 0))
      throw new ModelError(`holdMs must be a number of milliseconds, not ${holdMs}`);
    const grants = operations.filter(isGrant);
    const hasTokens = grants.some(({ result }) => isToken(result));
    const holdsOf = (calls: readonly Operation[]): LeaseHold[] =>
      holdMs === undefined ? [] : computeHolds(calls, holdMs, clockFaults);
    let holdCount = 0;
    let restsOnRefusal = false;
    const judgeKeys = createPerKeyJudge(['acquire', 'release'], (keyOperations) => {
      const unrefused = keyOperations.filter((operation) => !isRefusedRelease(operation));
      // A trial's client may return false from a release that worked in part, as Redlock's does without a quorum.
      const effective = options.everyAnswer ? unrefused : keyOperations;
      const holds = holdsOf(effective);
      holdCount += holds.length;
      restsOnRefusal ||= effective.length > unrefused.length && findFirstOverlap(holdsOf(unrefused)) !== null;
      return checkLease(keyOperations, holds, hasTokens, holdMs);
    });
    const verdict = judgeKeys(operations, options);
    if (verdict.outcome !== 'pass' || holdMs === undefined) return verdict;
    const count = grants.length - holdCount;
    const notes = [
      ...(restsOnRefusal ? [because('release-assumed')] : []),
      ...(count > 0 ? [because('holds-unjudged', { count, grants: grants.length })] : []),
    ];
    return notes.length === 0 ? verdict : { ...verdict, ...buildVerdictReasons(notes) };
  },
};

/** Checks the operations of one key. A string as the result makes the outcome unknown, and says why. */
function checkLease(
  operations: readonly Operation[],
  holds: readonly LeaseHold[],
  hasTokens: boolean,
  holdMs: number | undefined,
): KeyCheckResult {
  const overlap = findFirstOverlap(holds);
  if (overlap !== null) return [reportOverlap(overlap, holdMs ?? 0)];
  const grants = operations.filter(isGrant);
  const tokenFindings = checkTokens(grants.filter(({ result }) => isToken(result)));
  if (Array.isArray(tokenFindings) && tokenFindings.length > 0) return tokenFindings;
  if (hasTokens && grants.some(({ result }) => result === true))
    return 'some grants returned a fencing token, and others only true';
  if (holdMs !== undefined)
    return hasContention(operations, holds)
      ? []
      : { vacuous: 'no acquire was refused while another owner certainly held its key, so exclusion was not tested' };
  if (!hasTokens && grants.length > 0) return { vacuous: NOTHING_TO_CHECK };
  return tokenFindings;
}

function reportOverlap({ earlier, later }: HoldOverlap, holdMs: number): Finding {
  const first = earlier.grant;
  const second = later.grant;
  const afterMs = Math.ceil((later.from - first.invokedAt) / MS);
  const text = 'Two owners held the lease at once.';
  const lasts = holdMs === 0 ? 'never expires' : `lasts at least ${holdMs} ms, counted from the call of its acquire`;
  return {
    text,
    operations: [first, second],
    found: classifyAs('lease-held-twice', { read: second.index, other: first.index }, { holdMs, afterMs }),
    argument: [
      { text, operations: [first.index, second.index] },
      { text: `The first owner's hold ${lasts}.`, operations: [first.index] },
      {
        text: `The second owner had its grant ${afterMs} ms after that acquire began, and neither had begun a release that could have worked.`,
        operations: [second.index],
      },
    ],
  };
}
