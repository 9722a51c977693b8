/**
 * Extends a register or a key-value store with updates whose answer is `KEY_EXISTED`. The fast register search cannot
 * express "any value but none", so a key with such an update gets the general search.
 */

import { isRecord, type Operation } from '../../../history/operation.ts';
import { isRead } from '../../../history/operation-names.ts';
import { describeOperation, type Model, type Value } from '../../porcupine-ts/src/model.ts';
import type { HistoryModel } from '../history-model.ts';

interface Input {
  readonly f: string;
  readonly key: string | null;
  readonly value?: Value;
  readonly expected?: Value;
  readonly existed?: true;
}

type StateMachine = Model<unknown, Input, Value>;

/** No store answers this by itself: answers.ts decides which updates get it. */
export const KEY_EXISTED = { 'ordeal/existed': true };

export const saysExisted = ({ f, result }: Operation): boolean =>
  !isRead(f) && isRecord(result) && result['ordeal/existed'] === true;

export function addExistenceChecks(model: HistoryModel): HistoryModel {
  return {
    ...model,
    // The checks of weaker consistency models do not read these answers.
    acceptedOptions: ['initial', 'nilReads'],
    createStateMachine: (initial) =>
      extendStateMachine(model.createStateMachine(initial) as StateMachine, initial === '' ? '' : null) as Model<
        unknown,
        unknown,
        Value
      >,
    translate(operation) {
      const { input, output } = model.translate(operation);
      const existed = operation.outcome === 'ok' && saysExisted(operation);
      return { input: existed ? { ...(input as Input), existed } : input, output };
    },
  };
}

function extendStateMachine({ replay: _, keyAmong: __, ...base }: StateMachine, absent: Value): StateMachine {
  // A key exists if a compare-and-set that expects it to be absent is refused.
  const exists = (state: unknown, { key }: Input): boolean =>
    base.step(state, { f: 'cas', key, expected: absent, value: absent }, false) !== undefined;
  return {
    ...base,
    step: (state, input, output) =>
      input.existed && !exists(state, input) ? undefined : base.step(state, input, output),
    effect: (input, output) =>
      input.existed ? `existed ${JSON.stringify([input.key, input.value])}` : base.effect?.(input, output),
    specialised: (timeline, relaxation) =>
      timeline.operations.some(({ input }) => input.existed)
        ? null
        : (base.specialised?.(timeline, relaxation) ?? null),
    provides(writer, reader) {
      if (!reader.input.existed) return base.provides?.(writer, reader);
      const creates = (writer.input.value ?? absent) !== absent && !base.observes?.(writer.input, writer.output);
      return creates ? 'some value' : undefined;
    },
    describe(input, output) {
      const plain = describeOperation(base, input, output);
      return input.existed ? `${(input.value ?? null) === null ? 'delete' : plain} → the key existed` : plain;
    },
  };
}
