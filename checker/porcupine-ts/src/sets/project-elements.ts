/**
 * For a set that is read as a whole, finds one or two elements whose operations alone are not linearizable.
 *
 * Projected onto these elements, a read reports only whether it found them. An order that explains the full outputs
 * also explains the projected ones, so if the projection is not linearizable, neither is the history. The projection
 * needs only a few operations to show the violation, whereas a full read needs an add for every element it returned.
 */

import type { Focus, Value } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import { buildTimeline } from '../timeline.ts';
import { displayValue, Interner, isSameValue } from '../value.ts';
import { decideGrowingSet, type SetStep } from './whole-reads.ts';

type Operations = readonly CheckOperation<SetStep, Value>[];

/**
 * Null if there are no such elements, or time has run out.
 * @param operations in order of call
 * @param isViolation whether no order explains operations on one element
 */
export const projectElements = (
  operations: Operations,
  isViolation: (operations: Operations) => boolean,
  isOver: () => boolean,
): Focus<SetStep, Value> | null => {
  // A grow-only set is decided directly, and `about` then names the elements at fault. Otherwise, try each element.
  const decision = decideGrowingSet(buildTimeline(operations));
  const witnessElements = decision?.outcome === 'violation' ? decision.about : undefined;
  if (decision !== null && witnessElements === undefined) return null;
  if (witnessElements !== undefined) return project(operations, witnessElements);
  for (const { value, narrowed } of narrowToEachElement(operations)) {
    if (isOver()) return null;
    const focus = project(narrowed, [value]);
    // A read survives the projection only if it returned the element twice, which no set allows.
    const hasDuplicate = focus.operations.some(({ input }) => input.f === 'read');
    if (hasDuplicate || isViolation(focus.operations)) return focus;
  }
  return null;
};

const isAnsweredRead = ({ input, output }: Operations[number]): boolean => input.f === 'read' && Array.isArray(output);

const project = (operations: Operations, values: readonly Value[]): Focus<SetStep, Value> => {
  const [value = null, another] = values;
  const isKept = (element: Value): boolean => values.some((kept) => isSameValue(kept, element));
  const projected = operations
    .filter((operation) =>
      operation.input.f === 'read' ? isAnsweredRead(operation) : isKept(operation.input.value ?? null),
    )
    .map((operation) => {
      if (operation.input.f !== 'read') return operation;
      const output = (operation.output as readonly Value[]).filter(isKept);
      // For a single element, a read is equivalent to `contains`.
      if (another === undefined && output.length < 2)
        return { ...operation, input: { f: 'contains', value } as const, output: output.length === 1 };
      return { ...operation, output };
    });
  return { operations: projected, about: `whether it has ${values.map(displayValue).join(' and ')}` };
};

/** Each element with its operations and all reads, which list only that element. It goes through the outputs once. */
function* narrowToEachElement(operations: Operations): Generator<{ value: Value; narrowed: Operations }> {
  const ids = new Interner();
  const elements: { readonly value: Value; readonly positions: number[] }[] = [];
  const reads: number[] = [];
  for (const [at, operation] of operations.entries()) {
    const { input, output } = operation;
    if (isAnsweredRead(operation)) reads.push(at);
    for (const value of input.f === 'read' ? ((output ?? []) as readonly Value[]) : [input.value ?? null]) {
      const id = ids.idOf(value);
      elements[id] ??= { value, positions: [] };
      elements[id].positions.push(at);
    }
  }
  for (const { value, positions } of elements) {
    const mentions = Map.groupBy(positions, (at) => at);
    const narrowed = [...new Set([...reads, ...positions])]
      .sort((a, b) => a - b)
      .map((at) => {
        const operation = operations[at]!;
        return isAnsweredRead(operation)
          ? { ...operation, output: mentions.get(at)?.map(() => value) ?? [] }
          : operation;
      });
    yield { value, narrowed };
  }
}
