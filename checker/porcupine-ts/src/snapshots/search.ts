/**
 * The linearizability search for keys of the kv model that are written one at a time, and read several at once. It runs
 * the general search with two reductions: a lookahead for the values that reads still need (needed-values.ts), and one
 * state for all values of a key that nobody reads, whose writes thus become interchangeable.
 */

import type { Model, Value } from '../model.ts';
import type { KvInput, KvOutput, KvStep } from '../models/kv-operations.ts';
import type { CheckOperation } from '../operation.ts';
import { createGeneralSearch } from '../search/general.ts';
import type { Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { Interner, toCanonicalJson } from '../value.ts';
import { withFirstFailure } from './first-failure.ts';
import { type Access, NeededValuesCheck, type Version } from './needed-values.ts';

type KvOperation = CheckOperation<KvInput, KvOutput>;

/** Null unless the history has only puts, deletes, gets and transactions of gets. `initial` is what a delete leaves. */
export const createSnapshotSearch = <S>(
  model: Model<S, KvInput, KvOutput>,
  timeline: Timeline<KvInput, KvOutput>,
  initial: Value,
  valueIn: (state: S, key: string) => Value,
): Search | null => {
  if (!timeline.operations.every(({ input }) => isPlainWrite(input) || stepsOf(input).every(isGet))) return null;
  return withFirstFailure(timeline, (part) => {
    const accesses = listAccesses(part.operations, initial);
    const merged = { ...part, operations: mergeUnreadValues(part.operations, accesses) };
    const lookahead = new NeededValuesCheck(part, accesses, valueIn);
    // The model's own key formats and sorts all entries, which takes most of the time if there are many.
    const keys = [...new Set(accesses.flatMap(({ written }) => written?.key ?? []))];
    const values = new Interner();
    const key = (state: S): string => keys.map((name) => values.idOf(valueIn(state, name))).join();
    return {
      search: createGeneralSearch({ ...model, key }, merged, {}, lookahead),
      reachedEvent: () => lookahead.reachedEvent,
    };
  });
};

const isPlainWrite = ({ f }: KvInput): boolean => f === 'put' || f === 'delete';
const isGet = ({ f }: KvStep): boolean => f === 'get';
const stepsOf = (input: KvInput): readonly KvStep[] => (input.f === 'txn' ? input.steps : [input]);

const listAccesses = (operations: readonly KvOperation[], initial: Value): Access[] => {
  const versionsByKey = new Map<string, Map<string, Version>>();
  const versionOf = (key: string, value: Value): Version =>
    versionsByKey.getOrInsertComputed(key, () => new Map()).getOrInsert(toCanonicalJson(value), { key, value });
  return operations.map(({ input, output }) => {
    if (input.f === 'put') return { written: versionOf(input.key, input.value), read: [] };
    if (input.f === 'delete') return { written: versionOf(input.key, initial), read: [] };
    const outputs = input.f !== 'txn' ? [output] : Array.isArray(output) ? (output as readonly Value[]) : [];
    const read = stepsOf(input).flatMap(({ key }, at) =>
      outputs[at] === undefined ? [] : versionOf(key, outputs[at]),
    );
    return { written: null, read };
  });
};

/** Gives all puts of a key whose values nobody has read the first of those values. No read can tell the difference. */
const mergeUnreadValues = (operations: readonly KvOperation[], accesses: readonly Access[]): KvOperation[] => {
  const versionsRead = new Set<Version | null>(accesses.flatMap(({ read }) => read));
  const firstUnreadPuts = new Map<string, KvInput>();
  return operations.map((operation, index) => {
    const { input } = operation;
    if (input.f !== 'put' || versionsRead.has(accesses[index]!.written)) return operation;
    return { ...operation, input: firstUnreadPuts.getOrInsert(input.key, input) };
  });
};
