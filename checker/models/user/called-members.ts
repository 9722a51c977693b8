/** Finds out which members with the name of a hint a user's model calls itself. */

import { decodeBigInts } from '../../../history/large-integers.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { spoilAnswer } from '../../porcupine-ts/src/model-checks/made-up-answers.ts';
import { REPLAYED_MAX, runModelCheck, sampleOperations } from './model-check.ts';
import { type BasicModel, OPTIONAL_FUNCTIONS } from './user-model.ts';

/** One check adapts its model several times. */
const latest = new WeakMap<BasicModel, { readonly history: WeakRef<object>; readonly called: ReadonlySet<string> }>();

/** Watches the model replay the history. */
export function findCalledMembers(model: BasicModel, operations: readonly Operation[]): ReadonlySet<string> {
  const known = latest.get(model);
  if (known?.history.deref() === operations) return known.called;
  const called = new Set<string>();
  // The members are replaced in place if possible, because a model can reach them without `this`.
  const watched: BasicModel = Object.isExtensible(model) ? model : Object.create(model);
  const originals = Object.getOwnPropertyDescriptors(watched);
  const names = OPTIONAL_FUNCTIONS.filter((name) => typeof Reflect.get(model, name) === 'function');
  for (const name of names) {
    const value = new Proxy(Reflect.get(model, name), {
      apply(member, receiver, args) {
        called.add(name);
        return Reflect.apply(member, receiver, args);
      },
    });
    Reflect.defineProperty(watched, name, { value, ...(!originals[name] && { configurable: true }) });
  }
  runModelCheck(() => [replay(watched, operations)]);
  for (const name of names)
    if (originals[name]) Reflect.defineProperty(watched, name, originals[name]);
    else Reflect.deleteProperty(watched, name);
  latest.set(model, { history: new WeakRef(operations), called });
  return called;
}

/**
 * A replay cannot see the call of a function that a module also exports, so this looks for its name in the source. A
 * wrong match only leaves out a hint that would have saved time.
 */
export function mayCallByName(model: BasicModel, name: string): boolean {
  const called = new Set(['init', 'step', 'key']);
  for (const caller of called) {
    const member: unknown = Reflect.get(model, caller);
    if (typeof member === 'function')
      for (const [callee] of String(member).matchAll(/(?<![\w$.])\w+(?=\()/g)) called.add(callee);
  }
  return called.has(name);
}

/** Gives each function unknown and wrong answers too, to reach the branches that reject. */
function replay(model: BasicModel, operations: readonly Operation[]): void {
  const copy = (value: unknown) => decodeBigInts(structuredClone(value) as Json) as Json;
  const pickState = (next: unknown): unknown => (model.nondeterministic ? Object(next)[0] : next);
  const samples = new Set(sampleOperations(operations));
  const states = new Map<Operation['key'], unknown>();
  for (const operation of new Set([...operations.slice(0, REPLAYED_MAX), ...samples])) {
    const { f, key, value, outcome, result } = operation;
    if (outcome === 'fail') continue;
    const state = states.has(key) ? states.get(key) : pickState(model.init());
    const step = (answer?: unknown): unknown => {
      try {
        const input = { f, key, value: copy(value) };
        const next = pickState(model.step(state, input, answer === undefined ? answer : copy(answer)));
        if (next !== undefined && samples.has(operation)) model.key?.(next);
        return next;
      } catch {
        return undefined;
      }
    };
    const next = outcome === 'ok' ? step(result) : undefined;
    const reached = next === undefined ? step() : next;
    if (samples.has(operation)) for (const answer of [undefined, ...spoilAnswer(result)]) step(answer);
    if (reached !== undefined) states.set(key, reached);
  }
}
