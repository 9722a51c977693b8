/**
 * A trial's keys get a prefix in a cluster that is already running, and with shapes, which also pad its values. Both
 * are applied and undone only where the workload has declared keys and values. Anywhere else the history differs from
 * what the store saw, so the store is not to blame.
 */

import { CONVENTIONAL_OPERATIONS, operationTraitsOf } from '../../history/declarations/built-in.ts';
import { replaceInArgument } from '../../history/declarations/keys-and-values.ts';
import { collectScalars, isRecord, type Json, type Operation } from '../../history/operation.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import { shapesOf } from '../shapes/shapes.ts';
import { systemOf, workloadOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';

const GENERATED_KEY = /^k\d+/;
/** How ../shapes/encoding.ts begins a value of a user's workload, and a key. */
const PADDING = /^(?:v\d{15}_|x…|x{6})/;

const listTexts = (json: Json): string[] => [
  ...collectScalars(json).filter((scalar) => typeof scalar === 'string'),
  ...(isRecord(json) ? Object.keys(json) : []),
];

export function explainUndeclaredData(spec: CompleteSpec, operations: readonly Operation[]): Reason | null {
  const shapes = workloadOf(spec).traits.hasOwnRules && spec.shapes ? shapesOf(spec) : undefined;
  const hasPrefix = systemOf(spec).prefixesKeys || shapes?.keyPrefixBytes !== undefined;
  const padded = shapes && operations.find(({ result }) => listTexts(result).some((text) => PADDING.test(text)));
  if (padded) return because('answer-undeclared', { name: padded.f });
  return hasPrefix ? explainUnprefixedKeys(spec, operations) : null;
}

/** Null unless an undeclared part of an argument holds what looks like a key. */
function explainUnprefixedKeys(spec: CompleteSpec, operations: readonly Operation[]): Reason | null {
  const keys = new Set(operations.map(({ key }) => key));
  // Under a user's model, a name such as `peek` or `insert` says nothing about its argument.
  const followsConventions = typeof workloadOf(spec).model === 'string';
  for (const operation of operations) {
    const { argument } = operationTraitsOf(operation);
    if ((followsConventions && Object.hasOwn(CONVENTIONAL_OPERATIONS, operation.f)) || argument === null) continue;
    // What does not fit the declared layout is left over.
    const rest =
      argument === undefined ? operation.value : replaceInArgument(operation, { key: () => '', value: () => null });
    const key = listTexts(rest).find((text) => keys.has(text) || GENERATED_KEY.test(text));
    if (key !== undefined) return because('key-undeclared', { name: operation.f, key });
  }
  return null;
}
