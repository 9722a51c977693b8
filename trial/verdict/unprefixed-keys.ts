/**
 * In a cluster that is already running, a trial's keys get a prefix. A key inside an argument gets it only if the
 * workload has declared it. Otherwise the store acts on another key than the history says, and is not to blame.
 */

import { CONVENTIONAL_OPERATIONS, operationTraitsOf } from '../../history/declarations/built-in.ts';
import { replaceInArgument } from '../../history/declarations/keys-and-values.ts';
import { collectScalars, isRecord, type Json, type Operation } from '../../history/operation.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import { systemOf, workloadOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';

const GENERATED_KEY = /^k\d+/;

const listTexts = (json: Json): string[] => [
  ...collectScalars(json).filter((scalar) => typeof scalar === 'string'),
  ...(isRecord(json) ? Object.keys(json) : []),
];

/** Null unless an undeclared part of an argument holds what looks like a key. */
export function explainUnprefixedKeys(spec: CompleteSpec, operations: readonly Operation[]): Reason | null {
  if (!systemOf(spec).prefixesKeys) return null;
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
