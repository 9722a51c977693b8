/**
 * Models of services that issue locks with fencing tokens, or unique ids. Each is a state machine for porcupine-ts,
 * followed by the entry that translates recorded operations for it (see history-model.ts).
 */

import type { Json } from '../../history/operation.ts';
import { IDS, LOCK } from '../../history/operation-names.ts';
import { classifyIdCore, classifyLockCore, findTokensNotHigher, findTwoHolders } from '../explain/locks.ts';
import { type Model, VETTED } from '../porcupine-ts/src/model.ts';
import { type HistoryModel, partitionByKey } from './history-model.ts';
import { ANSWER, ARGUMENT_AND_ANSWER, ARGUMENT_AND_FLAG } from './judged-parts.ts';
import { isToken } from './lease/tokens.ts';
import { type LockOwner, ownerOf } from './lock-owner.ts';
import { TOTAL_ORDER_TRAITS } from './traits.ts';

interface LockInput {
  readonly f: string;
  readonly owner: LockOwner;
}

interface Lock {
  readonly owner: LockOwner | null;
  /** The highest token that is known to have been given out; null before the first. */
  readonly token: number | null;
}

const fencedLock: Model<Lock, LockInput, number | boolean> = {
  name: 'fenced-lock',
  [VETTED]: true,
  init: () => ({ owner: null, token: null }),
  // The output is a token for a grant, true for a release, false for a refusal, and undefined if unknown. Returns
  // undefined if that output is illegal.
  step({ owner, token }, input, output) {
    const isPossible = owner === (input.f === 'acquire' ? null : input.owner);
    if (output === false) return isPossible ? undefined : { owner, token };
    if (!isPossible) return output === undefined ? { owner, token } : undefined;
    if (input.f === 'release') return { owner: null, token };
    if (typeof output === 'number' && token !== null && output <= token) return undefined;
    return { owner: input.owner, token: typeof output === 'number' ? output : token };
  },
  key: ({ owner, token }) => JSON.stringify([owner, token]),
  // Two hints with which the search prunes: a refusal never changes the state, and operations with the same `effect`
  // are interchangeable.
  observes: (_, output) => output === false,
  effect: ({ f, owner }, output) => JSON.stringify([f, owner, output ?? null]),
  // When a violation is shrunk, a release must keep its acquire, or the rest would be rejected for the wrong reason.
  provides: (acquired, released) =>
    acquired.output !== false &&
    acquired.input.f === 'acquire' &&
    released.input.f === 'release' &&
    released.output === true &&
    acquired.input.owner === released.input.owner
      ? `held by ${released.input.owner}`
      : undefined,
  describe: ({ f, owner }, output) =>
    `${f} by ${owner}${output === false ? ' → refused' : typeof output === 'number' ? ` → token ${output}` : output === undefined ? ' → ?' : ''}`,
  describeState: ({ owner, token }) =>
    (owner === null ? 'free' : `held by ${owner}`) +
    (token === null ? '' : `, ${owner === null ? 'last ' : ''}token ${token}`),
};

/** The JSON of protobuf and etcd has 64-bit numbers in quotes. */
const unquoteToken = (result: Json): Json =>
  isToken(result) && Number.isSafeInteger(Number(result)) ? Number(result) : result;

export const fencedLockModel: HistoryModel = {
  name: 'fenced-lock',
  summary: 'a lock that gives each new owner a higher fencing token',
  conventions:
    'acquire → the token, release; both return false if refused. The value names the owner (default: the process)',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: null, finalReads: 'none' },
  reads: { acquire: ARGUMENT_AND_ANSWER, release: ARGUMENT_AND_FLAG },
  expectedForm({ f, result }) {
    if (f !== 'acquire' || result === false || typeof unquoteToken(result) === 'number') return null;
    if (isToken(result)) return 'a token of at most 15 digits; --model lease compares longer ones';
    return `the fencing token, a number, or false${result === true ? ' (a lock without tokens needs --workload lease)' : ''}`;
  },
  explainers: { scanners: [findTwoHolders, findTokensNotHigher], classifyCore: classifyLockCore },
  functions: LOCK,
  // Some histories echo the argument as the result; that is not a token.
  recognises: (operations) =>
    operations.some(({ f, value, result }) => f === 'acquire' && isToken(result) && result !== value),
  initial: null,
  byKey: true,
  createStateMachine: () => partitionByKey(fencedLock),
  translate(operation) {
    const { f, key, result, outcome } = operation;
    const answer = f === 'acquire' ? unquoteToken(result) : result !== false;
    return { input: { f, key, owner: ownerOf(operation) }, output: outcome === 'ok' ? answer : undefined };
  },
};

/** No id may be issued twice. Each id is checked separately. */
const uniqueIds: Model<boolean, unknown, Json> = {
  name: 'unique-ids',
  [VETTED]: true,
  init: () => false,
  step: (isTaken, _, output) => (output === undefined ? isTaken : isTaken ? undefined : true),
  key: String,
  partition(operations) {
    const parts = Map.groupBy(operations, ({ output }) => JSON.stringify(output) ?? 'unknown');
    return Array.from(parts, ([key, part]) => ({ key, operations: part }));
  },
  describe: (_, output) => (output === undefined ? 'generate → ?' : `generate → ${JSON.stringify(output)}`),
  describeState: (isTaken) => (isTaken ? 'given out' : 'not given out'),
};

export const uniqueIdsModel: HistoryModel = {
  name: 'unique-ids',
  summary: 'unique ids: none is given out twice',
  conventions: 'generate → the id',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: null, finalReads: 'none', needsLeader: false },
  reads: { generate: ANSWER },
  expectedForm: ({ result }) => (result === null ? 'an id' : null),
  explainers: { classifyCore: classifyIdCore },
  functions: IDS,
  initial: null,
  byKey: false,
  createStateMachine: () => partitionByKey(uniqueIds),
  translate(operation) {
    const { f, key, result, outcome } = operation;
    return { input: { f, key }, output: outcome === 'ok' ? result : undefined };
  },
};
