/** A correct store for each model of the built-in workloads. It shares no code with the checker's models. */

import type { Invocation, Json } from '../../../history/operation.ts';
import { apply, listIn, type TransactionStep } from '../../self-test/store/data-types.ts';

/** The state of a key is null until its first change. */
export type StoreStateMachine = (state: Json, request: Invocation) => readonly [state: Json, result: Json];

const kv: StoreStateMachine = (state, request) => (request.f === 'put' ? [request.value, null] : apply(state, request));

const set: StoreStateMachine = (state, { f, value }) =>
  f === 'read' ? [state, listIn(state)] : [[...new Set([...listIn(state), value])], null];

const counter: StoreStateMachine = (state, { f, value }) => {
  const total = Number(state) + Number(value);
  return [f === 'read' ? state : total, total];
};

const lock: StoreStateMachine = (state, { f, value }) => {
  const [owner = null, token = 0] = listIn(state);
  if (owner !== (f === 'acquire' ? null : value)) return [state, false];
  return f === 'acquire' ? [[value, Number(token) + 1], Number(token) + 1] : [[null, token], true];
};

/** Each hold has expired by the next request. */
const lease: StoreStateMachine = (state, { f }) =>
  f === 'acquire' ? [Number(state) + 1, Number(state) + 1] : [state, false];

const registers: StoreStateMachine = (state, { value }) => {
  let held = state as { [key: string]: Json } | null;
  const result = (value as TransactionStep[]).map(([f, key, written]) => {
    if (f === 'w') held = { ...held, [key]: written };
    return [f, key, held?.[key] ?? null];
  });
  return [held, result];
};

const orderedMap: StoreStateMachine = (state, { f, key, value }) => {
  const held = (state ?? {}) as { [key: string]: Json };
  if (f !== 'scan') return [{ ...held, [String(key)]: value }, null];
  const entries = Object.entries(held).filter(
    ([name, found]) => name >= String(key) && name < String(value) && found !== null,
  );
  return [state, entries.sort(([a], [b]) => (a < b ? -1 : 1))];
};

const feed: StoreStateMachine = (state, { f, key, value }) => {
  const events = listIn(state);
  if (f === 'watch') return [state, events.slice(Number(listIn(value)[1]))];
  return [[...events, [events.length + 1, key, value]], null];
};

export const BANK_TOTAL = 80_000;

const bank: StoreStateMachine = (state, { f, value }) => {
  const balances = (state as number[] | null) ?? new Array<number>(8).fill(BANK_TOTAL / 8);
  if (f === 'read') return [state, balances];
  const { from, to, amount } = value as { from: string; to: string; amount: number };
  return [balances.map((one, at) => one + (`${at}` === to ? amount : `${at}` === from ? -amount : 0)), null];
};

const log: StoreStateMachine = (state, request) => {
  const [messages = [], committed = null] = listIn(state);
  const { f, value } = request;
  if (f === 'poll') return [state, apply(messages, request)[1]];
  if (f === 'list_committed_offsets') return [state, committed];
  if (f === 'commit_offsets') return [[messages, Math.max(Number(committed), Number(value))], null];
  return [[[...listIn(messages), value], committed], listIn(messages).length];
};

/** Some stores do not tell what an append or an increment has led to. */
export const withoutUpdateResults =
  (store: StoreStateMachine): StoreStateMachine =>
  (state, request) => {
    const [next, result] = store(state, request);
    return [next, request.f === 'inc' || (request.f === 'append' && typeof result === 'string') ? null : result];
  };

/** The models that demand one order of all operations, in agreement with their times. */
export const LINEARIZABLE: { readonly [model: string]: StoreStateMachine } = {
  'cas-register': apply,
  kv,
  set,
  queue: apply,
  counter,
  'fenced-lock': lock,
  'list-append': apply,
  'rw-register': registers,
};

export const STORES: { readonly [model: string]: StoreStateMachine } = {
  ...LINEARIZABLE,
  'lock-or-lease': lock,
  'unique-ids': apply,
  'g-set': set,
  'pn-counter': withoutUpdateResults(counter),
  broadcast: set,
  jobs: set,
  echo: (state, { value }) => [state, value],
  'ordered-map': orderedMap,
  'ordered-map-snapshot': orderedMap,
  watch: feed,
  lease,
  bank,
  log,
};
