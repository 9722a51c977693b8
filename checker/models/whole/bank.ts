/**
 * Jepsen's bank test: transfers move money between accounts, and reads return all balances. If transfers are atomic,
 * then in any order every read finds the same total and no negative balance.
 */

import type { Json, Operation } from '../../../history/operation.ts';
import { classifyAs } from '../../explain/detection.ts';
import { parseDecimal, sumOf } from '../decimals.ts';
import { ModelError, shortJson } from '../history-model.ts';
import { ANSWER, ARGUMENT } from '../judged-parts.ts';
import { TOTAL_ORDER_TRAITS } from '../traits.ts';
import type { Finding } from '../user/user-model.ts';
import { createPerKeyJudge, type KeyCheckOptions, type KeyCheckResult, type WholeModel } from './whole-model.ts';

export const bankModel: WholeModel = {
  name: 'bank',
  summary:
    'transfers between accounts, and reads of all balances: the sum stays the same, and no balance is below zero',
  conventions: 'read → {"0": 10, "1": 5} or [10, 5], transfer {"from": 0, "to": 1, "amount": 3}',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'balances', readBack: 'balances' },
  reads: { transfer: ARGUMENT, read: ANSWER },
  blindSpot: 'whether the transfers explain each balance',
  expectedForm: ({ f, result }) => (f !== 'read' || hasOnlyAmounts(result) ? null : 'the balance of each account'),
  acceptedOptions: ['initial', 'nilReads', 'total', 'negativeBalances'],
  recognises: (operations) =>
    operations.every(({ f }) => f === 'transfer' || f === 'read') && operations.some(({ f }) => f === 'transfer'),
  listsEveryKind: true,
  judge: createPerKeyJudge(['read', 'transfer'], checkBank),
};

const hasOnlyAmounts = (result: Json): boolean =>
  typeof result === 'object' &&
  Object.values(result ?? {}).every(
    (balance) => balance === null || typeof balance === 'number' || parseDecimal(balance) !== null,
  );

/**
 * Returns the first wrong total and the first impossible balance (none is a pass), or `{ vacuous }` if nothing was
 * tested.
 */
function checkBank(operations: readonly Operation[], options: KeyCheckOptions): KeyCheckResult {
  const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  const readsBySum = new Map<string, Operation[]>();
  const accounts = new Set<string>();
  let wrongBalance: Finding | undefined;
  for (const read of reads) {
    options.checkTime();
    const balances = Object.entries(read.result ?? {}).flatMap(([account, rawBalance]) => {
      const balance = parseDecimal(rawBalance);
      accounts.add(account);
      if (balance === null || (balance.lt(0) && options.negativeBalances !== true))
        wrongBalance ??= {
          text: `Account ${account} holds ${balance ?? 'nothing'}.`,
          operations: [read],
          found: classifyAs('wrong-balance', { read: read.index }, { account, balance: rawBalance }),
        };
      return balance ?? [];
    });
    readsBySum.getOrInsert(sumOf(balances).toFixed(), []).push(read);
  }
  const statedTotal = computeStatedTotal(options, accounts.size);
  const findings = [
    findWrongTotal(readsBySum, statedTotal ?? inferTotal(readsBySum, operations), statedTotal !== null),
    wrongBalance,
  ];
  if (findings.some(Boolean)) return findings.filter((finding) => finding !== undefined);
  if (accounts.size === 0) return { vacuous: 'no read returned a balance' };
  if (statedTotal === null && reads.length < 2 && operations.some(({ f }) => f === 'transfer'))
    return { vacuous: 'only one read returned all balances: there is no other sum to compare it with' };
  return [];
}

/**
 * The total from --total, or from --initial, which gives all balances or one for every account. Null without either
 * flag.
 */
function computeStatedTotal({ total, initial = null }: KeyCheckOptions, accountCount: number): string | null {
  if (total !== undefined && initial !== null) throw new ModelError('give either --total or --initial, not both');
  if (total === undefined && initial === null) return null;
  const parts: readonly Json[] =
    initial === null
      ? [total]
      : typeof initial === 'object'
        ? Object.values(initial)
        : Array(accountCount).fill(initial);
  return sumOf(
    parts.map((part) => {
      const amount = parseDecimal(part);
      if (amount === null) throw new ModelError(`an account can't hold ${shortJson(part)} at first; expected a number`);
      return amount;
    }),
  ).toFixed();
}

/** The sum that was read before any transfer began, or else the sum that most reads found. */
function inferTotal(readsBySum: ReadonlyMap<string, readonly Operation[]>, operations: readonly Operation[]): string {
  const firstTransfer = operations.reduce(
    (first, { f, invokedAt }) => (f === 'transfer' ? Math.min(first, invokedAt) : first),
    Infinity,
  );
  const sums = [...readsBySum].sort(([, a], [, b]) => b.length - a.length);
  const beforeTransfers = sums.find(([, reads]) =>
    reads.some(({ completedAt }) => Number(completedAt) < firstTransfer),
  );
  return (beforeTransfers ?? sums[0])?.[0] ?? '0';
}

function findWrongTotal(
  readsBySum: ReadonlyMap<string, readonly Operation[]>,
  total: string,
  isTotalStated: boolean,
): Finding | undefined {
  const [sum, [read] = []] = [...readsBySum].find(([readSum]) => readSum !== total) ?? [];
  if (sum === undefined || read === undefined) return undefined;
  const correctReads = isTotalStated ? [] : (readsBySum.get(total) ?? []);
  return {
    text: `The balances add up to ${sum} instead of ${total}.`,
    operations: [...correctReads.slice(0, 1), read],
    found: classifyAs('wrong-total', { read: read.index }, { sum, total, others: correctReads.length }),
  };
}
