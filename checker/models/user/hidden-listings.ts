/**
 * Finds code in a user's model that could list a container unnoticed by `ListingWatch`: a `for…in` loop, which calls
 * no function, or a function such as `Object.keys` that was saved before the watch replaced it.
 *
 * Trying steps in other orders cannot rule these out, because one order in millions may matter. So this reads the
 * source of every function that `init` and `step` can reach through the variables they name. Whatever it cannot read
 * counts as a listing. A wrong match only makes the search keep the order.
 */

import { types } from 'node:util';
import { runInNewContext } from 'node:vm';
import { listWatchedFunctions } from '../../porcupine-ts/src/states/listings.ts';
import { readScopes } from './closure-scopes.ts';
import type { Model } from './user-model.ts';

const UNREADABLE_SOURCES: readonly (readonly [pattern: RegExp, description: string])[] = [
  [/\bfor\s*\((?:(?!\sof\s)[^;])*?\bin\b/, 'a for…in loop'],
  [/\.#/, 'a private field'],
  [/^(?:\(|[\w$]+\s*=>).*\b(?:this|super)\b/s, 'an arrow function that uses this'],
];
/** Any word that does not follow a quote or the dot of a member. The dots of a spread do not count. */
const VARIABLE = /(?<![\p{ID_Continue}$'"]|[^.]\.)[\p{ID_Start}$_][\p{ID_Continue}$]*/gu;
/** These run code that is not in the source, or see the order in which a copy is made. */
const UNSAFE_GLOBALS = ['eval', 'Function', 'globalThis', 'Proxy', 'WebAssembly'];

/** Returns a description of the first such code, or null if the watch sees every listing. */
export function findHiddenListing(model: Model): string | null {
  const harmless = collectHarmlessBuiltIns();
  const reached = new Set<unknown>([model.init, model.step]);
  if (/\b(?:this|super)\b/.test(`${model.init} ${model.step}`)) reached.add(model);
  for (const value of reached) {
    if (!isObject(value) || harmless.has(value)) continue;
    if (types.isProxy(value) || types.isWeakMap(value)) return 'a Proxy or a WeakMap';
    const found = typeof value === 'function' ? followVariables(value, harmless, reached) : null;
    if (found !== null) return found;
    for (const part of listParts(value)) if (isObject(part)) reached.add(part);
  }
  return null;
}

/** Adds the values that a function names to `reached`. Returns a description of what may hide a listing, or null. */
function followVariables(closure: object, harmless: ReadonlySet<unknown>, reached: Set<unknown>): string | null {
  const source = Function.prototype.toString.call(closure);
  if (/\[native code]\s*}$/.test(source)) return `the saved or bound function "${Reflect.get(closure, 'name')}"`;
  for (const [pattern, description] of UNREADABLE_SOURCES) if (pattern.test(source)) return description;
  const scopes = readScopes(closure);
  if (scopes === null) return "functions that Node's inspector could not read";
  for (const name of new Set(source.match(VARIABLE))) {
    const scope = scopes.find((variables) => Object.hasOwn(variables, name));
    const value: unknown = scope && Reflect.get(scope, name);
    if (scope === scopes.at(-1) && isObject(value) && !harmless.has(value)) return `the global ${name}`;
    reached.add(value);
  }
  return null;
}

/** The language's own globals, their prototypes, and those of their members that list nothing. */
function collectHarmlessBuiltIns(): Set<unknown> {
  const names: string[] = runInNewContext('Object.getOwnPropertyNames(globalThis)');
  const globals = names.filter((name) => !UNSAFE_GLOBALS.includes(name)).map((name) => Reflect.get(globalThis, name));
  const owners = [...globals, Function.prototype, Object.getPrototypeOf(function* () {})]
    .flatMap((owner) => [owner, owner?.prototype])
    .filter(isObject);
  const harmless = new Set([structuredClone, ...owners, ...owners.flatMap(listMembers)]);
  for (const unsafe of [Function, ...listWatchedFunctions()]) harmless.delete(unsafe);
  return harmless;
}

function listParts(value: object): unknown[] {
  const members = ArrayBuffer.isView(value) ? [] : listMembers(value);
  const entries = types.isMap(value) || types.isSet(value) ? [...value.keys(), ...value.values()] : [];
  return [Object.getPrototypeOf(value), ...members, ...entries];
}

/** Takes getters and setters as functions, without calling them. */
const listMembers = (owner: object): unknown[] =>
  Reflect.ownKeys(owner).flatMap((name) => Object.values(Reflect.getOwnPropertyDescriptor(owner, name) ?? {}));

const isObject = (value: unknown): value is object => Object(value) === value;
