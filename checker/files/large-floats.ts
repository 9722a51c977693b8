/** An integer from 2^53 on is held as text, but a float of the same value, such as 1e18, as a number. */

import type { Json, Operation } from '../../history/operation.ts';

/** Writes each float as the integer that the history has too. Null if there is no such pair. */
export function unifyLargeNumbers(operations: readonly Operation[]): Operation[] | null {
  const floats = new Set<number>();
  const texts = new Set<string>();
  const collect = (part: Json): void => {
    if (typeof part === 'object' && part !== null) Object.values(part).forEach(collect);
    else if (typeof part === 'string' && part.endsWith('N')) texts.add(part);
    else if (Number.isInteger(part) && !Number.isSafeInteger(part)) floats.add(part as number);
  };
  for (const { value, result } of operations) {
    collect(value);
    collect(result);
  }
  const twins = new Map(
    [...floats].map((float) => [float, `${BigInt(float)}N`] as const).filter(([, text]) => texts.has(text)),
  );
  if (twins.size === 0) return null;
  const unify = (json: Json): Json => JSON.parse(JSON.stringify(json, (_, part) => twins.get(part) ?? part));
  return operations.map((call) => ({ ...call, value: unify(call.value), result: unify(call.result) }));
}
