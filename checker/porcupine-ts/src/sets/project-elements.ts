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
import { displayValue, toCanonicalJson } from '../value.ts';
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
  const project = createProjector(operations);
  if (witnessElements !== undefined) return project(witnessElements);
  const values = new Map<string, Value>();
  for (const { input, output } of operations)
    for (const value of input.f === 'read' ? ((output ?? []) as readonly Value[]) : [input.value ?? null])
      values.set(toCanonicalJson(value), value);
  for (const value of values.values()) {
    if (isOver()) return null;
    const focus = project([value]);
    // A read survives the projection only if it returned the element twice, which no set allows.
    const hasDuplicate = focus.operations.some(({ input }) => input.f === 'read');
    if (hasDuplicate || isViolation(focus.operations)) return focus;
  }
  return null;
};

/** @returns a function that projects the operations onto the given elements */
const createProjector = (operations: Operations): ((values: readonly Value[]) => Focus<SetStep, Value>) => {
  const operationsByElement = new Map<string, number[]>();
  const elementsByRead = new Map<number, ReadonlySet<string>>();
  const hasRepeats = new Set<number>();
  for (const [at, { input, output }] of operations.entries()) {
    if (input.f === 'read') {
      if (!Array.isArray(output)) continue;
      const found = new Set((output as readonly Value[]).map(toCanonicalJson));
      elementsByRead.set(at, found);
      if (found.size < output.length) hasRepeats.add(at);
      continue;
    }
    const name = toCanonicalJson(input.value ?? null);
    const known = operationsByElement.get(name);
    if (known === undefined) operationsByElement.set(name, [at]);
    else known.push(at);
  }
  return (values) => {
    const positions = [
      ...elementsByRead.keys(),
      ...values.flatMap((value) => operationsByElement.get(toCanonicalJson(value)) ?? []),
    ];
    const projected = positions
      .sort((a, b) => a - b)
      .map((at) => {
        const operation = operations[at]!;
        const found = elementsByRead.get(at);
        if (found === undefined) return operation;
        const [value = null, another] = values;
        const names = new Set(values.map(toCanonicalJson));
        const output = hasRepeats.has(at)
          ? (operation.output as readonly Value[]).filter((element) => names.has(toCanonicalJson(element)))
          : values.filter((element) => found.has(toCanonicalJson(element)));
        // For a single element, a read is equivalent to `contains`.
        if (another === undefined && output.length < 2)
          return { ...operation, input: { f: 'contains', value } as const, output: output.length === 1 };
        return { ...operation, output };
      });
    return { operations: projected, about: `whether it has ${values.map(displayValue).join(' and ')}` };
  };
};
