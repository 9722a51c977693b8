import { describe, expect, it } from 'vitest';
import type { Model, Value } from '../src/model.ts';
import { createStringSemantics, type KvOutput, type KvStep, kv } from '../src/models/kv.ts';
import type { RegisterInput } from '../src/models/register.ts';
import type { CheckOperation } from '../src/operation.ts';
import {
  CAS,
  CAS_UNKNOWN,
  encodeRegister,
  IGNORED,
  MISMATCH,
  type RegisterHistory,
  WRITE,
} from '../src/register/history.ts';
import { createRegisterSearch } from '../src/register/search.ts';
import { createGeneralSearch } from '../src/search/general.ts';
import type { Search } from '../src/search/search.ts';
import { createAppendFastPath } from '../src/strings/appends.ts';
import type { StringSemantics } from '../src/strings/semantics.ts';
import { textbookSearch } from '../src/textbook-search.ts';
import { buildTimeline, type Timeline } from '../src/timeline.ts';
import { randomHistory } from './histories.ts';
import { appendSubject, casSubject, encodeRegisterOperation as encodeOperation } from './subjects.ts';

/** Enough for every variant below; the sound searches are compared on many more. */
const HISTORIES = 3000;

const subject = casSubject(3);
type RegisterTimeline = Timeline<RegisterInput, Value>;

const outcomeOf = (search: Search): string => {
  for (;;) {
    const status = search.advance(100_000, () => false);
    if (status !== 'more') return status;
  }
};

/** Whether the verdict on some random history differs from that of the textbook search. */
const isCaught = (variant: (timeline: RegisterTimeline) => Search): boolean => {
  for (let seed = 0; seed < HISTORIES; seed++) {
    const shape = { operations: 14, processes: 5, openPercent: 15, wrongPercent: 50 };
    const operations: CheckOperation<RegisterInput, Value>[] = randomHistory(subject, shape, seed);
    if (outcomeOf(variant(buildTimeline(operations))) !== textbookSearch(subject.model, operations).outcome)
      return true;
  }
  return false;
};

const encode = (timeline: RegisterTimeline): RegisterHistory => encodeRegister(timeline, null, encodeOperation);

/** The register search, with operation kinds altered to mimic an unsound rule. */
const withKinds =
  (change: (kind: number, returned: boolean) => number) =>
  (timeline: RegisterTimeline): Search => {
    const history = encode(timeline);
    const kinds = history.kinds.map((kind, index) => change(kind, timeline.returns[index]! < timeline.events.length));
    return createRegisterSearch({ ...history, kinds });
  };

const withHints =
  (hints: Partial<Model<Value, RegisterInput, Value>>) =>
  (timeline: RegisterTimeline): Search =>
    createGeneralSearch({ ...subject.model, ...hints }, timeline);

/** The operations on one key of a key-value store, whose value is the state. */
const store = kv();
const growth = createStringSemantics(null);
const oneKey: Model<Value, KvStep, KvOutput> = {
  name: 'one key',
  init: () => null,
  step(state, input, output) {
    const next = store.step(new Map(state === null ? [] : [['k', state]]), input, output);
    return next === undefined ? undefined : (next.get('k') ?? null);
  },
  key: (state) => `${state}`,
  observes: store.observes!,
  effect: store.effect!,
};

/** Whether the search for growing strings gives a wrong verdict when operations are misclassified. */
const isGrowthCaught = (change: Partial<StringSemantics<KvStep, KvOutput>>, model = oneKey): boolean => {
  const search = createAppendFastPath(model, { ...growth, ...change });
  const strings = appendSubject(true);
  for (let seed = 0; seed < HISTORIES; seed++) {
    const shape = { operations: 12, processes: 5, openPercent: 15, wrongPercent: 50 };
    const operations = randomHistory(strings, shape, seed) as CheckOperation<KvStep, KvOutput>[];
    if (outcomeOf(search(buildTimeline(operations))) !== textbookSearch(oneKey, operations).outcome) return true;
  }
  return false;
};

describe('unsound variants of the search for growing strings are caught', () => {
  it('finds nothing wrong with the sound one', () => expect(isGrowthCaught({})).toBe(false));

  it('lets a get with an unknown result see a string that no other get sees', () => {
    const step = (id: number, input: KvStep, output: KvOutput | undefined, call: number, end: number) => ({
      id,
      process: id,
      input,
      output,
      call,
      return: end,
    });
    const key = 'k';
    // The string after the put is not a prefix of the last get's result, which is written just before that get.
    const operations: CheckOperation<KvStep, KvOutput>[] = [
      step(0, { f: 'append', key, value: 'd' }, null, 7, 9),
      step(1, { f: 'put', key, value: 'b' }, null, 7, 11),
      step(2, { f: 'get', key }, undefined, 14, 18),
      step(3, { f: 'put', key, value: 'd' }, null, 19, 22),
      step(4, { f: 'get', key }, 'd', 24, 27),
    ];
    expect(outcomeOf(createAppendFastPath(oneKey, growth)(buildTimeline(operations)))).toBe('pass');
  });

  const variants: { readonly [name: string]: Partial<StringSemantics<KvStep, KvOutput>> } = {
    'a put not treated as resetting the string': { replacementText: () => undefined },
    'a get with a shortened result': {
      observedText: (input, output) => growth.observedText(input, output)?.slice(0, -1),
    },
    'an append treated as a get of its argument': {
      observedText: (input, output) => (input.f === 'append' ? input.value : growth.observedText(input, output)),
    },
  };
  for (const [name, change] of Object.entries(variants)) it(name, () => expect(isGrowthCaught(change)).toBe(true));

  it('treating gets as writes that can be postponed', () =>
    expect(isGrowthCaught({}, { ...oneKey, observes: ({ f }) => f === 'append' })).toBe(true));
});

describe('unsound variants are caught', () => {
  it('finds nothing wrong with the sound searches', () => {
    expect(isCaught((timeline) => createRegisterSearch(encode(timeline)))).toBe(false);
    expect(isCaught(withHints({}))).toBe(false);
  });

  const variants: readonly (readonly [string, (timeline: RegisterTimeline) => Search])[] = [
    ['a cas that may be written off', withKinds((kind, returned) => (kind === CAS && returned ? CAS_UNKNOWN : kind))],
    ['a cas treated as a blind write', withKinds((kind) => (kind === CAS ? WRITE : kind))],
    ['a mismatch that is ignored', withKinds((kind) => (kind === MISMATCH ? IGNORED : kind))],
    ['a cas of unknown outcome that surely matched', withKinds((kind) => (kind === CAS_UNKNOWN ? CAS : kind))],
    ['a cas of unknown outcome that never matched', withKinds((kind) => (kind === CAS_UNKNOWN ? IGNORED : kind))],
    ['open operations that never took effect', withKinds((kind, returned) => (returned ? kind : IGNORED))],
    ['writes treated as observers', withHints({ observes: ({ f }) => f !== 'cas' })],
    ['a cas treated as an observer', withHints({ observes: ({ f }) => f !== 'write' })],
    [
      'different writes treated as having the same effect',
      withHints({ effect: ({ f }) => (f === 'write' ? 'write' : undefined) }),
    ],
    [
      'cas operations with the same new value treated as equal, whatever they expect',
      withHints({ effect: (input) => (input.f === 'cas' ? `cas ${input.value}` : undefined) }),
    ],
    ['states that are not told apart', withHints({ key: (state) => (state === 2 ? '1' : `${state}`) })],
    [
      'writes that may be left out though they returned',
      (timeline) => {
        const history = encode(timeline);
        return createRegisterSearch({
          ...history,
          optional: Uint8Array.from(history.kinds, (kind) => (kind === WRITE ? 1 : 0)),
        });
      },
    ],
    [
      'open operations that take effect again and again',
      (timeline) => createRegisterSearch({ ...encode(timeline), unlimited: true }),
    ],
  ];
  /** Variants of the register search that encode an operation incorrectly. */
  const encoders: { readonly [name: string]: typeof encodeOperation } = {
    'a read treated as a write of its result': (operation, encoder) => {
      const { input, output } = operation;
      if (input.f === 'read' && output !== undefined) encoder.write(output);
      else encodeOperation(operation, encoder);
    },
  };
  for (const [name, encoded] of Object.entries(encoders))
    it(name, () =>
      expect(isCaught((timeline) => createRegisterSearch(encodeRegister(timeline, null, encoded)))).toBe(true),
    );
  for (const [name, variant] of variants) it(name, () => expect(isCaught(variant)).toBe(true));
});
