/** Cuts a history down to some operations and the writes that they refer to. Shares nothing with the checker. */

import type { Json, Operation } from '../../history/operation.ts';

/** What stays of an operation that is not named: null, or its write, without anything that it observed. */
export type Referred = (other: Operation, named: readonly Operation[], all: readonly Operation[]) => Operation | null;

export function withReferred(named: readonly Operation[], all: readonly Operation[], referred: Referred): Operation[] {
  return all
    .flatMap((one) => (named.includes(one) ? one : one.outcome === 'fail' ? [] : (referred(one, named, all) ?? [])))
    .map((one, index) => ({ ...one, index }));
}

interface Step {
  readonly f: string;
  readonly key: Json;
  readonly saw?: Json;
  /** The expected value of a compare-and-set that was refused. */
  readonly missed?: Json;
  readonly wrote?: Json;
}

function stepOf(f: string, key: Json, [first = null, second = null]: readonly Json[], answer: Json | undefined): Step {
  if (f === 'cas' && answer === false) return { f, key, missed: first };
  if (f === 'cas') return { f, key, saw: first, ...(first !== second && { wrote: second }) };
  if (['r', 'read', 'get'].includes(f)) return { f, key, ...(answer !== undefined && { saw: answer }) };
  return { f, key, wrote: first, ...(f === 'append' && typeof answer === 'string' && { saw: answer }) };
}

function stepsOf({ f, key, value, result, outcome, error }: Operation): Step[] {
  const answer = error === 'mismatch' ? false : outcome === 'ok' ? result : undefined;
  if (f !== 'txn') return [stepOf(f, key, f === 'cas' ? (value as Json[]) : [value], answer)];
  return (value as [string, Json, ...Json[]][]).map(([name, of, ...given], at) => {
    const own = Array.isArray(answer) ? answer[at] : undefined;
    return stepOf(name, of, given, Array.isArray(own) ? own[2] : own);
  });
}

const holds = (answer: Json | undefined, value: Json): boolean =>
  answer === value ||
  (Array.isArray(answer) && answer.some((one) => holds(one, value))) ||
  (typeof answer === 'string' && answer.split(/(?<=;)/).includes(String(value)));

/** Registers, texts and lists: each write that could explain a named answer. `put` is the model's plain write. */
export const writesOfValues =
  (put: string): Referred =>
  (other, named) => {
    const writes = stepsOf(other).filter(({ wrote }) => wrote !== undefined);
    // A refusal does not show that a compare-and-set without an answer could match.
    const isSure = other.f !== 'cas' || other.outcome === 'ok';
    const explains = ({ key, wrote = null }: Step, answer: Step): boolean =>
      key === answer.key &&
      (answer.missed === undefined ? holds(answer.saw, wrote) : isSure && answer.missed !== wrote);
    if (!writes.some((write) => named.flatMap(stepsOf).some((answer) => explains(write, answer)))) return null;
    const steps = writes.map(({ f, key, wrote = null }) => [f === 'append' ? f : put, key, wrote] as const);
    const [f = put, , value = null] = steps[0] ?? [];
    return { ...other, ...(other.f === 'txn' ? { value: steps } : { f, value }), result: null };
  };

/** Without real time, a value's age may follow from the compare-and-sets that led to it. They stay as they are. */
export const chainsOfWrites: Referred = (other, named, all) => {
  const kept = new Set(named);
  for (const reader of kept)
    for (const one of all) if (one.outcome !== 'fail' && writesOfValues('write')(one, [reader], all)) kept.add(one);
  return kept.has(other) ? other : null;
};

const ADDS = ['add', 'broadcast', 'submit', 'append', 'enqueue', 'push', 'insert'];

/** Collections: the adds of the elements that a named operation found. */
export const addsOfElements: Referred = (other, named) => {
  const isFound = ({ f, value, result }: Operation): boolean =>
    typeof result === 'boolean' ? value === other.value && result !== (f === 'add') : holds(result, other.value);
  if (!ADDS.includes(other.f) || other.result === false || !named.some(isFound)) return null;
  return other.f === 'append' ? other : { ...other, result: null };
};

/** A count refers to all adds. */
export const allAdds: Referred = (other) =>
  other.f === 'read' ? null : { ...other, f: other.f === 'dec' ? 'dec' : 'add', result: null };
