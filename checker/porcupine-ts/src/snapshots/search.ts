/**
 * The linearizability search for keys of the kv model that are written one at a time, and read several at once. It runs
 * the general search with two reductions: a lookahead for the values that reads still need (needed-values.ts), and one
 * state for all values of a key that nobody reads, whose writes thus become interchangeable.
 */

import { type Model, type Value, VETTED } from '../model.ts';
import type { KvInput, KvOutput, KvStep } from '../models/kv-operations.ts';
import type { CheckOperation } from '../operation.ts';
import { createGeneralSearch } from '../search/general.ts';
import type { Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { toCanonicalJson } from '../value.ts';
import { withFirstFailure } from './first-failure.ts';
import { type Access, NeededValuesCheck, type Version } from './needed-values.ts';
import { type Vector, Vectors } from './vectors.ts';

type KvOperation = CheckOperation<KvInput, KvOutput>;

/** The id of every version that nobody has read. No read can tell these apart. */
const UNREAD = -1;

/** Null unless the history has only puts, deletes, gets and transactions of gets. `initial` is what a delete leaves. */
export const createSnapshotSearch = (timeline: Timeline<KvInput, KvOutput>, initial: Value): Search | null => {
  if (!timeline.operations.every(isPlain)) return null;
  return withFirstFailure(timeline, (part) => {
    const { accesses, keyCount } = listAccesses(part.operations, initial);
    const vectors = new Vectors(keyCount);
    const holds = (state: Vector, { slot, id }: Version): boolean => vectors.get(state, slot) === id;
    const model: Model<Vector, Access, KvOutput> = {
      name: 'kv',
      [VETTED]: true,
      init: () => vectors.zeros,
      step(state, { written, read }) {
        if (written !== null) return vectors.with(state, written.slot, written.id);
        return read.every((version) => holds(state, version)) ? state : undefined;
      },
      key: (state) => state.join(),
      observes: ({ written }) => written === null,
      effect: ({ written }) => (written === null ? undefined : `${written.slot} ${written.id}`),
    };
    const operations = part.operations.map((operation, at) => ({ ...operation, input: accesses[at]! }));
    const lookahead = new NeededValuesCheck(part, accesses, holds);
    return {
      search: createGeneralSearch(model, { ...part, operations }, {}, lookahead),
      reachedEvent: () => lookahead.reachedEvent,
    };
  });
};

/** A transaction of gets cannot abort, which only the kv model knows. */
const isPlain = ({ input, output }: KvOperation): boolean =>
  input.f === 'txn'
    ? input.steps.every(({ f }) => f === 'get') && (output === undefined || Array.isArray(output))
    : input.f === 'put' || input.f === 'delete' || input.f === 'get';

const listAccesses = (operations: readonly KvOperation[], initial: Value): { accesses: Access[]; keyCount: number } => {
  const keys = new Map<string, { readonly slot: number; readonly versions: Map<string, Version> }>();
  const initialText = toCanonicalJson(initial);
  const versionOf = (key: string, value: Value): Version => {
    const { slot, versions } = keys.getOrInsertComputed(key, () => ({ slot: keys.size, versions: new Map() }));
    const text = toCanonicalJson(value);
    return versions.getOrInsert(text, { slot, id: text === initialText ? 0 : UNREAD });
  };
  const accesses = operations.map(({ input, output }): Access => {
    if (input.f === 'put') return { written: versionOf(input.key, input.value), read: [] };
    if (input.f === 'delete') return { written: versionOf(input.key, initial), read: [] };
    const steps: readonly KvStep[] = input.f === 'txn' ? input.steps : [input];
    const outputs = input.f === 'txn' ? ((output ?? []) as readonly Value[]) : [output];
    const read = steps.flatMap(({ key }, at) => (outputs[at] === undefined ? [] : versionOf(key, outputs[at])));
    return { written: null, read };
  });
  let lastId = 0;
  for (const { read } of accesses) for (const version of read) if (version.id === UNREAD) version.id = ++lastId;
  return { accesses, keyCount: keys.size };
};
