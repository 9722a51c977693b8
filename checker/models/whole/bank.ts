/**
 * Jepsen's bank test: transfers move money between accounts, and reads return all balances. If transfers are atomic,
 * then in any order every read finds the same total and no negative balance.
 */

import { pushToGroup } from '../../../history/lists.ts';
import { isRecord, type Json, type Operation } from '../../../history/operation.ts';
import { found } from '../../explain/part.ts';
import { decimalOf, sumOf } from '../decimals.ts';
import { ModelError, NIL_AS_UNKNOWN, shortJson } from '../history-model.ts';
import type { Finding } from '../own-model.ts';
import { ORDERED } from '../traits.ts';
import { eachKey, type Findings, type FindOptions, type WholeModel } from './whole-model.ts';

export const bankModel: WholeModel = {
  name: 'bank',
  summary:
    'transfers between accounts, and reads of all balances: the sum stays the same, and no balance is below zero',
  conventions: 'read → {"0": 10, "1": 5} or [10, 5], transfer {"from": 0, "to": 1, "amount": 3}',
  traits: { ...ORDERED, holds: 'balances', readBack: 'balances' },
  expectedForm: ({ f, result }) => (f !== 'read' || holdsAmounts(result) ? null : 'the balance of each account'),
  otherReadings: [
    {
      options: { negativeBalances: true },
      note: 'the total holds; if accounts may be overdrawn, it passes: --negative-balances',
    },
    NIL_AS_UNKNOWN,
  ],
  takes: ['initial', 'nilReads', 'total', 'negativeBalances'],
  recognises: (operations) =>
    operations.every(({ f }) => f === 'transfer' || f === 'read') &&
    operations.some(({ f, result }) => f === 'transfer' || isBalances(result)),
  judge: eachKey(['read', 'transfer'], findInBank),
};

const isBalances = (result: Json): boolean =>
  isRecord(result) && Object.values(result).some((balance) => typeof balance === 'number');

const holdsAmounts = (result: Json): boolean =>
  typeof result === 'object' &&
  Object.values(result ?? {}).every((one) => one === null || typeof one === 'number' || decimalOf(one) !== null);

function findInBank(operations: readonly Operation[], options: FindOptions): Findings {
  const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  const bySum = new Map<string, Operation[]>();
  const accounts = new Set<string>();
  let wrongBalance: Finding | undefined;
  for (const read of reads) {
    options.checkTime();
    const balances = Object.entries(read.result ?? {}).flatMap(([account, given]) => {
      const balance = decimalOf(given);
      accounts.add(account);
      if (balance === null || (balance.lt(0) && options.negativeBalances !== true))
        wrongBalance ??= {
          text: `Account ${account} holds ${balance ?? 'nothing'}.`,
          operations: [read],
          found: found('wrong-balance', { read: read.index }, { account, balance: given }),
        };
      return balance ?? [];
    });
    pushToGroup(bySum, sumOf(balances).toFixed(), read);
  }
  const given = givenTotal(options, accounts.size);
  const findings = [wrongTotal(bySum, given ?? likelyTotal(bySum, operations), given !== null), wrongBalance];
  if (findings.some(Boolean)) return findings.filter((finding) => finding !== undefined);
  if (accounts.size === 0) return { vacuous: 'no read returned a balance' };
  if (given === null && reads.length < 2 && operations.some(({ f }) => f === 'transfer'))
    return { vacuous: 'only one read returned all balances: there is no other sum to compare it with' };
  return [];
}

function givenTotal({ total, initial = null }: FindOptions, accounts: number): string | null {
  if (total !== undefined && initial !== null) throw new ModelError('give either --total or --initial, not both');
  if (total === undefined && initial === null) return null;
  const parts: readonly Json[] =
    initial === null ? [total] : typeof initial === 'object' ? Object.values(initial) : Array(accounts).fill(initial);
  return sumOf(
    parts.map((part) => {
      const amount = decimalOf(part);
      if (amount === null) throw new ModelError(`an account can't hold ${shortJson(part)} at first; expected a number`);
      return amount;
    }),
  ).toFixed();
}

/** The sum that was read before any transfer began, or else the sum that most reads found. */
function likelyTotal(bySum: ReadonlyMap<string, readonly Operation[]>, operations: readonly Operation[]): string {
  const firstTransfer = operations.reduce(
    (first, { f, invokedAt }) => (f === 'transfer' ? Math.min(first, invokedAt) : first),
    Infinity,
  );
  const sums = [...bySum].sort(([, a], [, b]) => b.length - a.length);
  const opening = sums.find(([, reads]) => reads.some(({ completedAt }) => Number(completedAt) < firstTransfer));
  return (opening ?? sums[0])?.[0] ?? '0';
}

function wrongTotal(
  bySum: ReadonlyMap<string, readonly Operation[]>,
  total: string,
  isGiven: boolean,
): Finding | undefined {
  const [sum, [read] = []] = [...bySum].find(([one]) => one !== total) ?? [];
  if (sum === undefined || read === undefined) return undefined;
  const right = isGiven ? [] : (bySum.get(total) ?? []);
  return {
    text: `The balances add up to ${sum} instead of ${total}.`,
    operations: [...right.slice(0, 1), read],
    found: found('wrong-total', { read: read.index }, { sum, total, others: right.length }),
  };
}
