/**
 * The model kv for a store with versions, as in MIT's key-value lab. A key starts at version 0, and each put adds one.
 * `put-if-version [version, value]` returns false unless the key has that version. A get returns `{value, version}`, or
 * only the value.
 */

import { isRecord } from '../../../history/operation.ts';
import { PUT_IF_VERSION } from '../../../history/operation-names.ts';
import { type Model, type Value, VETTED } from '../../porcupine-ts/src/model.ts';
import { displayValue, isSameValue, toCanonicalJson } from '../../porcupine-ts/src/value.ts';
import { acceptAnyForm, createOperationError, type HistoryModel, partitionByKey, shortJson } from '../history-model.ts';
import { ANSWER, ARGUMENT, ARGUMENT_AND_FLAG } from '../judged-parts.ts';
import { TOTAL_ORDER_TRAITS } from '../traits.ts';

type Versioned = { readonly value: Value; readonly version: number };

interface Input {
  readonly f: string;
  readonly value: Value;
  /** The version that a put expects, if any. */
  readonly version?: number;
}

const isVersioned = (output: Value | undefined): output is Versioned =>
  isRecord(output) && output.value !== undefined && typeof output.version === 'number';

const describeState = ({ value, version }: Versioned): string => `${displayValue(value)} at version ${version}`;

const createStateMachine = (initial: Value): Model<Versioned, Input, Value> => ({
  name: 'kv',
  [VETTED]: true,
  init: () => ({ value: initial, version: 0 }),
  step(state, { f, value, version = state.version }, output) {
    if (f === 'get') {
      if (output === undefined) return state;
      const found = isVersioned(output) ? output : { value: output, version };
      // Stores return null or "" for a key that was never written.
      const isMissing = version === 0 && (found.value ?? '') === (state.value ?? '');
      return found.version === version && (isMissing || isSameValue(found.value, state.value)) ? state : undefined;
    }
    const matches = version === state.version;
    if (output !== undefined && output !== matches) return undefined;
    return matches ? { value, version: version + 1 } : state;
  },
  key: ({ value, version }) => `${version} ${toCanonicalJson(value)}`,
  observes: ({ f }, output) => f === 'get' || output === false,
  stateAfter: ({ value, version }, output) =>
    output === true && version !== undefined ? { value, version: version + 1 } : undefined,
  describe({ f, value, version }, output) {
    if (f === 'get') return `get → ${isVersioned(output) ? describeState(output) : displayValue(output)}`;
    const answer = output === undefined ? '?' : output ? 'ok' : 'refused';
    return `put ${displayValue(value)}${version === undefined ? '' : ` if the version is ${version}`} → ${answer}`;
  },
  describeState,
});

export const versionedKvModel: HistoryModel = {
  name: 'kv',
  summary: 'a key-value store whose puts expect a version',
  conventions: `${PUT_IF_VERSION} [version, v] → true or false, with get → {value, version}`,
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: null },
  reads: { get: ANSWER, put: ARGUMENT, [PUT_IF_VERSION]: ARGUMENT_AND_FLAG },
  expectedForm: acceptAnyForm,
  functions: { get: 'reads', put: 'puts', [PUT_IF_VERSION]: 'tries' },
  acceptedOptions: ['initial', 'nilReads'],
  initial: null,
  byKey: true,
  createStateMachine: (initial) => partitionByKey(createStateMachine(initial)),
  translate(operation) {
    const { f, key, value, outcome, result } = operation;
    const output = outcome !== 'ok' ? undefined : f === 'get' ? result : f === 'put' || result !== false;
    if (f !== PUT_IF_VERSION) return { input: { f, key, value }, output };
    if (!Array.isArray(value) || value.length !== 2 || !Number.isSafeInteger(value[0]))
      throw createOperationError(operation, `has the value ${shortJson(value)}`, '[expected version, new value]');
    return { input: { f, key, version: value[0], value: value[1] }, output };
  },
};
