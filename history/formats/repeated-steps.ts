/**
 * Checks a transaction result that repeats the steps: `[[:w 1 2] [:r 3 nil]]` completes with `[[:w 1 2] [:r 3 4]]`. The kinds, keys and
 * written values must match the invocation; only the values read may differ.
 */

import type { Json } from '../operation.ts';
import { sameJson } from './same-json.ts';

/** Maps each step name to its canonical kind. */
const KINDS: ReadonlyMap<string, string> = new Map([
  ['r', 'read'],
  ['read', 'read'],
  ['get', 'read'],
  ['w', 'write'],
  ['write', 'write'],
  ['put', 'write'],
  ['append', 'append'],
  ['delete', 'delete'],
  ['cas', 'cas'],
]);

type Step = readonly [f: string, key: Json, ...rest: Json[]];

/** Also false if the result is not a list of steps, for example if it lists one result per step. */
export function stepsContradict(asked: Json, answered: Json): boolean {
  if (!isSteps(asked) || !isSteps(answered) || asked.length === 0) return false;
  return asked.length !== answered.length || asked.some((step, at) => contradicts(step, answered[at] as Step));
}

function contradicts([f, key, ...rest]: Step, [fAnswered, keyAnswered, ...answered]: Step): boolean {
  const kind = kindOf(f);
  if (kind !== kindOf(fAnswered) || !sameJson(key, keyAnswered)) return true;
  if (kind === 'read' || kind === 'delete') return false;
  if (kind === 'cas') return answered.length === 2 && !sameJson(rest, answered);
  const value = answered[0] ?? null;
  return value !== null && !sameJson(rest[0] ?? null, value);
}

function isSteps(value: Json): value is readonly Step[] {
  return Array.isArray(value) && value.every(isStep);
}

function isStep(step: Json): boolean {
  if (!Array.isArray(step) || step.length < 2) return false;
  const f = step[0] as Json;
  return typeof f === 'string' && kindOf(f) !== undefined;
}

function kindOf(f: string): string | undefined {
  return KINDS.get(f.startsWith(':') ? f.slice(1) : f);
}
