/** Finds a value that was written as a number and read as a text, or the other way round. */

import type { Json, Operation } from '../../history/operation.ts';

/**
 * The history with numbers in place of numeric texts, and a note for the case that it passes. Null if no value changed
 * its type.
 */
export function withNumbersForTexts(all: readonly Operation[]): { operations: Operation[]; note: string } | null {
  const asked = new Set(all.flatMap(({ value }) => scalarsOf(value)));
  const isChanged = (one: Json): boolean =>
    typeof one === 'number' ? asked.has(String(one)) : numeric(one) !== one && asked.has(numeric(one));
  const answer = all.find(({ outcome, result }) => outcome === 'ok' && scalarsOf(result).some(isChanged));
  const changed = answer && scalarsOf(answer.result).find(isChanged);
  if (changed === undefined) return null;
  const [written, read] = typeof changed === 'number' ? ['text', 'number'] : ['number', 'text'];
  return {
    operations: all.map((one) => ({ ...one, value: numeric(one.value), result: numeric(one.result) })),
    note: `a violation only if ${changed} and "${changed}" differ: it was written as a ${written} and read as a ${read}`,
  };
}

const scalarsOf = (value: Json): Json[] => (Array.isArray(value) ? value.flatMap(scalarsOf) : [value]);

function numeric(value: Json): Json {
  if (Array.isArray(value)) return (value as readonly Json[]).map(numeric);
  return typeof value === 'string' && value === String(Number(value)) ? Number(value) : value;
}
