/**
 * Detects a value that was written as a number and read as a string, or the reverse. That looks like a violation, but
 * is often just a client's encoding, so alternative-interpretations.ts judges the history again without the difference.
 */

import type { Json, Operation } from '../../history/operation.ts';

/**
 * Returns the history with numbers in place of numeric strings, and the note to show if it then passes. Null if no
 * value changed its type.
 */
export function coerceNumericStrings(history: readonly Operation[]): { operations: Operation[]; note: string } | null {
  const argumentValues = new Set(history.flatMap(({ value }) => scalarsOf(value)));
  const hasChangedType = (value: Json): boolean =>
    typeof value === 'number'
      ? argumentValues.has(String(value))
      : toNumbers(value) !== value && argumentValues.has(toNumbers(value));
  const answer = history.find(({ outcome, result }) => outcome === 'ok' && scalarsOf(result).some(hasChangedType));
  const changed = answer && scalarsOf(answer.result).find(hasChangedType);
  if (changed === undefined) return null;
  const [written, read] = typeof changed === 'number' ? ['text', 'number'] : ['number', 'text'];
  return {
    operations: history.map((operation) => ({
      ...operation,
      value: toNumbers(operation.value),
      result: toNumbers(operation.result),
    })),
    note: `a violation only if ${changed} and "${changed}" differ: it was written as a ${written} and read as a ${read}`,
  };
}

const scalarsOf = (value: Json): Json[] => (Array.isArray(value) ? value.flatMap(scalarsOf) : [value]);

function toNumbers(value: Json): Json {
  if (Array.isArray(value)) return (value as readonly Json[]).map(toNumbers);
  return typeof value === 'string' && value === String(Number(value)) ? Number(value) : value;
}
