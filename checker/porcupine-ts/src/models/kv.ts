/** A key-value store: get, put, compare-and-set, append, delete, and several of these as one transaction. */

import { type Model, partitionBy, partitionByConnected, type Value, VETTED } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import { createRegisterFastPath } from '../register/fast-path.ts';
import type { Relaxation, Search } from '../search/search.ts';
import { createSnapshotSearch } from '../snapshots/search.ts';
import { createAppendFastPath } from '../strings/appends.ts';
import type { StringSemantics } from '../strings/semantics.ts';
import type { Timeline } from '../timeline.ts';
import {
  createValidator,
  describeValue,
  FLAG,
  orNull,
  parseFlag,
  TEXT,
  throwUnknownOperation,
  VALUE,
} from '../validate-operation.ts';
import { displayValue, hasSubstringAt, isSameValue, toCanonicalJson } from '../value.ts';
import type { KvInput, KvOutput, KvStep } from './kv-operations.ts';

export type { KvInput, KvOutput, KvStep };

export const ABORTED = 'aborted';

type Writes = readonly (readonly [key: string, value: Value])[];

/** Keys with their values; keys whose value is `initial` are omitted. */
export type KvState = ReadonlyMap<string, Value>;

export interface KvOptions {
  /** The value of a key that was never written: null by default, "" in MIT's labs. */
  readonly initial?: Value;
}

export type KvModel = Model<KvState, KvInput, KvOutput>;

export const kv = (options: KvOptions = {}): KvModel => {
  const initial = options.initial ?? null;
  const valueIn = (state: KvState, key: string): Value => {
    const stored = state.get(key);
    return stored === undefined ? initial : stored;
  };

  /** The key's value after the step, or undefined if the step can't have given this output. */
  const applyStep = (before: Value, step: KvStep, output: Value | undefined): Value | undefined => {
    if (before === ANY && step.f !== 'put' && step.f !== 'delete') return applyStepToAny(step, output);
    switch (step.f) {
      case 'get':
        return output === undefined || isSameValue(before, output) ? before : undefined;
      case 'put':
        return step.value;
      case 'delete':
        return initial;
      case 'cas': {
        const matches = isSameValue(before, step.expected);
        if (output !== undefined && output !== matches) return undefined;
        return matches ? step.value : before;
      }
      case 'append': {
        const start = before ?? '';
        if (typeof start !== 'string') return undefined;
        const appended = start + step.value;
        return output === undefined || output === null || output === appended ? appended : undefined;
      }
      default:
        return throwUnknownOperation(step);
    }
  };

  const applyWrites = (state: Map<string, Value>, written: Writes): KvState => {
    for (const [key, value] of written)
      if (isSameValue(value, initial)) state.delete(key);
      else state.set(key, value);
    return state;
  };

  /**
   * Returns an operation's writes, which are empty if a cas does not match. Returns undefined if the output is
   * impossible.
   */
  const computeWrites = (state: KvState, input: KvInput, output: Value | undefined): Writes | undefined => {
    if (input.f !== 'txn') {
      const value = applyStep(valueIn(state, input.key), input, output);
      return value === undefined ? undefined : input.f === 'get' ? [] : [[input.key, value]];
    }
    const { steps } = input;
    const outputs = Array.isArray(output) ? (output as readonly Value[]) : null;
    if (outputs !== null && outputs.length !== steps.length) return undefined;
    const written = new Map<string, Value>();
    for (const [at, step] of steps.entries()) {
      const pendingWrite = written.get(step.key);
      const before = pendingWrite === undefined ? valueIn(state, step.key) : pendingWrite;
      if (step.f === 'cas' && !isSameValue(before, step.expected))
        return output === undefined || output === ABORTED ? [] : undefined;
      const value = applyStep(before, step, outputs?.[at]);
      if (value === undefined) return undefined;
      if (value !== before) written.set(step.key, value);
    }
    return output === ABORTED ? undefined : [...written];
  };

  /** The model for a single key, whose value is the whole state. */
  const singleKeyModel: Model<Value, KvStep, KvOutput> = {
    name: 'kv',
    [VETTED]: true,
    init: () => initial,
    step: applyStep,
    key: toStateKey,
    observes,
    effect,
  };
  const searchAsString = createAppendFastPath(singleKeyModel, createStringSemantics(initial));
  const asRegister = createRegisterFastPath<KvStep, KvOutput>(initial, ({ input, output }, encoder) => {
    if (input.f === 'put') encoder.write(input.value);
    else if (input.f === 'delete') encoder.write(initial);
    else if (input.f === 'cas') encoder.cas(input.expected, input.value, parseFlag(output));
    else if (input.f !== 'get') throwUnknownOperation(input);
    else if (output !== undefined) encoder.read(output);
  });

  /**
   * A history of one key without transactions gets a faster search: for strings if it has appends, otherwise for
   * registers. So does one whose transactions only read.
   */
  const specialised = (timeline: Timeline<KvInput, KvOutput>, relaxation?: Relaxation<KvState>): Search | null => {
    const { operations } = timeline;
    const key = onlyKeyOf(operations);
    if (key === undefined) return relaxation ? null : createSnapshotSearch(timeline, initial);
    const single = timeline as Timeline<KvStep, KvOutput>;
    const { initial: start, ...rest } = relaxation ?? {};
    const relaxed = start === undefined ? rest : { ...rest, initial: valueIn(start, key) };
    return (operations.some(({ input }) => input.f === 'append') ? searchAsString : asRegister.search)(single, relaxed);
  };

  const model: KvModel = {
    name: 'kv',
    [VETTED]: true,
    init: () => new Map(),
    step(state, input, output) {
      const written = computeWrites(state, input, output);
      return written && (written.length === 0 ? state : applyWrites(new Map(state), written));
    },
    replay() {
      const state = new Map<string, Value>();
      return (input, output) => {
        if (input.f !== 'txn') {
          const value = applyStep(valueIn(state, input.key), input, output);
          if (value !== undefined && input.f !== 'get') state.set(input.key, value);
          return value !== undefined;
        }
        const written = computeWrites(state, input, output);
        applyWrites(state, written ?? []);
        return written !== undefined;
      };
    },
    key: (state) =>
      Array.from(state, ([key, value]) => `${JSON.stringify(key)}:${toCanonicalJson(value)}`)
        .sort()
        .join(),
    misfit: whyInvalid,
    partition: (operations) =>
      operations.some(({ input }) => input.f === 'txn')
        ? partitionByConnectedKeys(operations)
        : partitionByKey(operations),
    observes,
    effect,
    specialised,
    // The start states that cover every possibility when a check begins in the middle of a history.
    cutStates(operations) {
      const key = onlyKeyOf(operations);
      if (key === undefined) return undefined;
      if (operations.some(({ input }) => input.f === 'append')) return [new Map([[key, ANY]])];
      return asRegister
        .cutStates(operations as readonly CheckOperation<KvStep, KvOutput>[])
        .map((value) => applyWrites(new Map(), [[key, value]]));
    },
    keyAmong(operations) {
      const key = onlyKeyOf(operations);
      if (key === undefined) return undefined;
      // Strings that are a prefix of no output and of no expected value cannot be told apart.
      const seen = operations.flatMap(({ input, output }) => textOf(input.f === 'cas' ? input.expected : output) ?? []);
      return (state) => {
        const value = valueIn(state, key);
        return typeof value === 'string' && !seen.some((text) => hasSubstringAt(text, value, 0))
          ? UNKNOWN
          : toStateKey(value);
      };
    },
    provides,
    describe,
    describeState: (state) =>
      state.size === 0
        ? 'empty'
        : Array.from(state, ([key, value]) => `${displayValue(key)} = ${displayValue(value)}`).join(', '),
  };
  return model;
};

/** The key of all these operations; undefined if they have several, or one is a transaction. */
const onlyKeyOf = (operations: readonly CheckOperation<KvInput, KvOutput>[]): string | undefined => {
  const key = (operations[0]?.input as KvStep | undefined)?.key;
  return operations.every(({ input }) => input.f !== 'txn' && input.key === key) ? key : undefined;
};

/**
 * The unknown value of a key when checking starts in the middle of a history. It allows any output, until a write
 * determines the value.
 */
const ANY: Value = { 'any value that came before': true };

const applyStepToAny = (step: KvStep, output: Value | undefined): Value => {
  if (step.f === 'cas' && output === true) return step.value;
  return step.f === 'append' && typeof output === 'string' ? output : ANY;
};

const whyStepInvalid = createValidator({
  get: { input: { key: TEXT }, output: VALUE },
  put: { input: { key: TEXT, value: VALUE } },
  cas: { input: { key: TEXT, expected: VALUE, value: VALUE }, output: FLAG },
  append: { input: { key: TEXT, value: TEXT }, output: orNull(TEXT) },
  delete: { input: { key: TEXT } },
});

const whyInvalid = (input: unknown, output: unknown): string | undefined => {
  const { f, steps } = (input ?? {}) as { readonly f?: unknown; readonly steps?: unknown };
  if (f !== 'txn') return whyStepInvalid(input, output);
  if (!Array.isArray(steps)) return `its steps are ${describeValue(steps)}; expected a list`;
  const isKnown = output !== undefined && output !== ABORTED;
  if (isKnown && !(Array.isArray(output) && output.length === steps.length))
    return `its output is ${describeValue(output)}; expected a list with one for each of its ${steps.length} steps, or "${ABORTED}"`;
  for (const [at, step] of steps.entries()) {
    const reason = whyStepInvalid(step, isKnown ? output[at] : undefined);
    if (reason !== undefined) return `of step ${at}, ${reason}`;
  }
  return undefined;
};

/** Whether an operation with this output never changes the state. */
const observes = (input: KvInput, output: Value | undefined): boolean => {
  if (input.f === 'get') return true;
  if (input.f === 'cas') return output === false;
  if (input.f === 'txn') return output === ABORTED || input.steps.every((step) => step.f === 'get');
  return false;
};

/** Operations with the same label are interchangeable in every state. The lengths keep the labels unambiguous. */
const effect = (input: KvInput, output: Value | undefined): string | undefined => {
  switch (input.f) {
    case 'put':
      return `put ${input.key.length} ${input.key} ${toStateKey(input.value)}`;
    case 'delete':
      return `delete ${input.key}`;
    case 'append': {
      const result = output === undefined ? UNKNOWN : toStateKey(output);
      return `append ${input.key.length} ${input.key} ${input.value.length} ${input.value} ${result}`;
    }
    case 'cas':
      if (output === false) return undefined;
      return toCanonicalJson(input as unknown as Value) + (output === undefined ? '?' : toCanonicalJson(output));
    default:
      return undefined;
  }
};

/** Placeholder for an unknown output; no value encodes to this text. */
const UNKNOWN = '\0?';

/**
 * Strings, the most common values, are their own keys. Other values get a NUL prefix; strings that start with NUL are
 * escaped.
 */
const toStateKey = (value: Value): string => {
  if (typeof value !== 'string') return `\0j${toCanonicalJson(value)}`;
  return value.charCodeAt(0) === 0 ? `\0${value}` : value;
};

const textOf = (value: Value | undefined): string | undefined =>
  value === null ? '' : typeof value === 'string' ? value : undefined;

/** Classifies each operation for the append-only string search. */
export const createStringSemantics = (initial: Value): StringSemantics<KvStep, KvOutput> => ({
  observedText(input, output) {
    if (input.f === 'get') return textOf(output);
    if (input.f === 'cas') return output === true ? textOf(input.expected) : undefined;
    return input.f === 'append' && typeof output === 'string' ? output : undefined;
  },
  appendedText: (input) => (input.f === 'append' ? input.value : undefined),
  replacementText(input, output) {
    if (input.f === 'delete') return textOf(initial);
    return input.f === 'put' || (input.f === 'cas' && output !== false) ? textOf(input.value) : undefined;
  },
  comparedText: (input) => (input.f === 'cas' ? textOf(input.expected) : undefined),
});

/** For histories without transactions. */
const partitionByKey = partitionBy<KvInput, KvOutput>((input) => (input as KvStep).key);

const partitionByConnectedKeys = partitionByConnected<KvInput, KvOutput>((input) =>
  input.f === 'txn' ? input.steps.map(({ key }) => key) : [input.key],
);

/**
 * Names the value that the reader may have got from the writer, for explanations. A put or cas provides a whole value
 * or a prefix; an append provides a substring.
 */
const provides: NonNullable<KvModel['provides']> = (writer, reader) => {
  const written = stepsOf(writer.input, writer.output);
  for (const { step, output } of stepsOf(reader.input, reader.output)) {
    const isMatch = step.f === 'cas' && output === true;
    const seen = isMatch ? step.expected : step.f === 'get' || step.f === 'append' ? output : undefined;
    if (seen === undefined) continue;
    for (const { step: write, output: answer } of written) {
      if (write.key !== step.key || write.f === 'get' || write.f === 'delete' || answer === false) continue;
      const { f, key, value } = write;
      const at = typeof seen === 'string' && typeof value === 'string' ? seen.indexOf(value) : -1;
      const isSource = f === 'append' ? at >= 0 : isSameValue(value, seen) || (at === 0 && value !== '');
      if (isSource) return `${key} ${toCanonicalJson(value)}`;
    }
  }
  return undefined;
};

const stepsOf = (input: KvInput, output: Value | undefined): { step: KvStep; output: Value | undefined }[] => {
  if (input.f !== 'txn') return [{ step: input, output }];
  if (output === ABORTED) return [];
  return input.steps.map((step, at) => ({
    step,
    output: Array.isArray(output) ? (output as readonly Value[])[at] : undefined,
  }));
};

const describe = (input: KvInput, output: Value | undefined): string => {
  switch (input.f) {
    case 'get':
      return `get ${displayValue(input.key)} → ${displayValue(output)}`;
    case 'put':
      return `put ${displayValue(input.key)} ${displayValue(input.value)}`;
    case 'delete':
      return `delete ${displayValue(input.key)}`;
    case 'append':
      return `append ${displayValue(input.key)} ${displayValue(input.value)}${typeof output === 'string' ? ` → ${displayValue(output)}` : ''}`;
    case 'cas': {
      const answer = output === undefined ? '?' : output === true ? 'ok' : 'did not match';
      return `cas ${displayValue(input.key)} ${displayValue(input.expected)} ⇒ ${displayValue(input.value)} → ${answer}`;
    }
    case 'txn': {
      if (!Array.isArray(output))
        return `txn [${input.steps.map((step) => describe(step, undefined)).join('; ')}] → ${displayValue(output)}`;
      return `txn [${input.steps.map((step, at) => describe(step, output[at])).join('; ')}]`;
    }
  }
};
