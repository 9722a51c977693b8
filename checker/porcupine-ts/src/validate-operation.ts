/**
 * Validates operations against a model: it must know the operation, and its states must be able to hold the values.
 * Otherwise the verdict would mean nothing.
 */

import type { Model } from './model.ts';
import { type CheckOperation, HistoryError } from './operation.ts';
import { isPlainObject, JSON_VALUES, whyNotJson } from './value.ts';

/** The allowed type of an input field or an output. */
export interface FieldType {
  accepts(value: unknown): boolean;
  readonly expected: string;
}

export const VALUE: FieldType = { accepts: (value) => whyNotJson(value) === null, expected: JSON_VALUES };
export const ELEMENT: FieldType = {
  accepts: (value) => value !== null && whyNotJson(value) === null,
  expected: `a value other than null, which stands for nothing: ${JSON_VALUES.replace('null, ', '')}`,
};
export const TEXT: FieldType = { accepts: (value) => typeof value === 'string', expected: 'a string' };
export const NUMBER: FieldType = { accepts: Number.isFinite, expected: 'a finite number' };
export const FLAG: FieldType = { accepts: (value) => typeof value === 'boolean', expected: 'true or false' };

export const LIST_OF_VALUES: FieldType = {
  accepts: (value) => Array.isArray(value) && VALUE.accepts(value),
  expected: `a list of values, each ${JSON_VALUES}`,
};
export const orNull = ({ accepts, expected }: FieldType): FieldType => ({
  accepts: (value) => value === null || accepts(value),
  expected: `${expected}, or null`,
});

/** The types of an operation's input fields and output. Anything unlisted is unchecked. */
export interface OperationSchema {
  readonly input?: { readonly [name: string]: FieldType };
  readonly output?: FieldType;
}

/**
 * Builds a model's `misfit` function, which says why an operation is invalid, from a table of its operations keyed by
 * `f`.
 */
export const createValidator = (
  schemas: Readonly<Record<string, OperationSchema>>,
): ((input: unknown, output: unknown) => string | undefined) => {
  const byName = new Map(
    Object.entries(schemas).map(([f, { input = {}, output }]) => {
      const fields = Object.entries(input).map(([name, kind]) => ({ name, kind }));
      return [f, { fields, output }];
    }),
  );
  return (input, output) => {
    if (typeof input !== 'object' || input === null) return `its input is ${describeValue(input)}; expected an object`;
    const given = input as { readonly f?: unknown; readonly [name: string]: unknown };
    const schema = byName.get(given.f as string);
    if (schema === undefined) return `its f is ${describeValue(given.f)}; expected ${[...byName.keys()].join(', ')}`;
    for (const { name, kind } of schema.fields)
      if (!kind.accepts(given[name])) return `its ${name} is ${describeValue(given[name])}; expected ${kind.expected}`;
    return schema.output === undefined ? undefined : whyOutputInvalid(schema.output, output);
  };
};

/** @param output undefined (unknown) is always accepted */
export const whyOutputInvalid = (kind: FieldType, output: unknown): string | undefined =>
  output === undefined || kind.accepts(output)
    ? undefined
    : `its output is ${describeValue(output)}; expected ${kind.expected} (or undefined if unknown)`;

const SHOWN_MAX = 80;

export const describeValue = (value: unknown): string => {
  const nonJson = whyNotJson(value);
  if (nonJson !== null) {
    if (Array.isArray(value)) return `a list with ${nonJson} in it`;
    return typeof value === 'object' && value !== null && isPlainObject(value)
      ? `an object with ${nonJson} in it`
      : nonJson;
  }
  const text = JSON.stringify(value);
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text;
};

/** @throws HistoryError for the first operation that is invalid for the model */
export const validateForModel = <S, I, O>(model: Model<S, I, O>, operations: readonly CheckOperation<I, O>[]): void => {
  if (model.misfit === undefined) return;
  for (let at = 0; at < operations.length; at++) {
    const { id, input, output } = operations[at]!;
    const reason = model.misfit(input, output);
    if (reason !== undefined)
      throw new HistoryError(`operation ${id} makes no sense to the model ${model.name}: ${reason}`, id);
  }
};

/** Called by a step that receives an unknown operation. `check` catches the error and identifies the operation. */
export const throwUnknownOperation = (input: { readonly f: unknown } | undefined): never => {
  throw new HistoryError(`no operation of the model is called ${describeValue(input?.f)}`);
};

/** True, false, or undefined if unknown. */
export const parseFlag = (output: unknown): boolean | undefined => {
  if (typeof output === 'boolean' || output === undefined) return output;
  throw new HistoryError(`an output is ${describeValue(output)}; expected true or false`);
};
