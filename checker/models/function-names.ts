/**
 * The names of a built-in model's operations. Two names with the same declaration, such as `put` and `write`, are
 * synonyms, so a model that lists one of them also takes the other.
 */

import { BUILT_IN_OPERATION_NAMES, operationTraitsOf } from '../../history/declarations/built-in.ts';
import { isPlainRead, isPlainWrite } from '../../history/declarations/questions.ts';
import type { Operation } from '../../history/operation.ts';
import { collectFunctionNames } from '../../history/operation-names.ts';
import type { NamedModel } from './history-model.ts';

/** Empty for a model of transactions. */
export const listFunctions = ({ functions, reads }: NamedModel): readonly string[] =>
  Object.keys(functions ?? (reads === 'everything' ? {} : reads));

/** Only those of registers: `peek` and `top` have the same declaration too, but belong to different collections. */
const WITH_SYNONYMS = BUILT_IN_OPERATION_NAMES.filter((f) => isPlainRead({ f }) || isPlainWrite({ f }));

/** The model's name for this function. Undefined if it has none. */
export function findModelName(model: NamedModel, f: string): string | undefined {
  const known = listFunctions(model);
  if (known.includes(f)) return f;
  if (!WITH_SYNONYMS.includes(f)) return undefined;
  return known.find((name) => operationTraitsOf({ f: name }) === operationTraitsOf({ f }));
}

/** Returns the same list if it needs no other name. */
export function useModelNames(model: NamedModel, operations: readonly Operation[]): readonly Operation[] {
  const used = [...collectFunctionNames(operations)];
  const names = new Map(used.map((f) => [f, findModelName(model, f) ?? f]));
  if (used.every((f) => names.get(f) === f)) return operations;
  return operations.map((operation) => ({ ...operation, f: names.get(operation.f) as string }));
}
