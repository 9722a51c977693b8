/**
 * Detects a step that changes the state it was given. A search returns to earlier states, so that could give either
 * verdict. Every step is checked: a small state against a copy, which is cheap, and any other by its key or its text.
 */

import type { GivenModel, Model } from '../model.ts';
import { StateSerializer } from '../state-serializer.ts';

type Fields = Record<string, unknown>;

/** A state with more parts than this is not copied, since its key may well be cheaper. */
const PARTS_MAX = 200;

/** @param describe formats a state or an input for the error */
export const guardAgainstMutation = <S, I, O>(
  model: GivenModel<S, I, O>,
  step: Model<S, I, O>['step'],
  key: Model<S, I, O>['key'],
  describe: (value: unknown) => string,
): typeof step => {
  const serializer = new StateSerializer();
  // `equal` is of no use here: a state that was changed in place still equals itself.
  const identify = model.key === undefined ? (state: S) => serializer.serialize(state) : key;
  const copier = new Copier();
  let latest: S | undefined;
  let copy: S | undefined;
  let identity: string | number | undefined;
  return (state, input, output) => {
    if (typeof state !== 'object' && typeof state !== 'function') return step(state, input, output);
    if (state !== latest) {
      latest = state;
      copy = copier.copy(state);
      if (copy === undefined) identity = identify(state);
    }
    const next = step(state, input, output);
    if (copy !== undefined && matchesCopy(state, copy)) return next;
    // A step may change what the key ignores, such as a cache.
    if (identify(state) === (copy === undefined ? identity : identify(copy))) return next;
    throw new TypeError(
      `step of the model ${model.name} changed its state to ${describe(state)} on ${describe(input)}; return a changed copy instead`,
    );
  };
};

/** Copies small states made of arrays, plain objects and primitives. After any other state, it copies no more. */
class Copier {
  private partsLeft = 0;
  private copies = 0;

  copy<S>(state: S): S | undefined {
    if (this.partsLeft < 0) return undefined;
    this.partsLeft = PARTS_MAX;
    this.copies++;
    const copy = this.copyPart(state) as S;
    return this.partsLeft < 0 ? undefined : copy;
  }

  private copyPart(part: unknown): unknown {
    if (typeof part === 'function') this.partsLeft = -1;
    if (--this.partsLeft < 0 || typeof part !== 'object' || part === null) return part;
    // Hidden fields are slow to find, so only the copies numbered 1, 2, 4, 8 and so on look for them.
    if ((this.copies & (this.copies - 1)) === 0 && hasHiddenFields(part)) this.partsLeft = -1;
    if (part.constructor === Array) {
      const items = (part as unknown[]).slice();
      for (let at = 0; at < items.length; at++) items[at] = this.copyPart(items[at]);
      return items;
    }
    if (Object.getPrototypeOf(part) !== Object.prototype) this.partsLeft = -1;
    const fields: Fields = { ...part };
    for (const name in fields) {
      const field = fields[name];
      if (typeof field === 'object' || typeof field === 'function') fields[name] = this.copyPart(field);
      else this.partsLeft--;
    }
    return fields;
  }
}

/** Symbols, fields that are not enumerable, and the named fields of an array. */
const hasHiddenFields = (part: object): boolean =>
  Reflect.ownKeys(part).length !== (Array.isArray(part) ? part.length + 1 : Object.keys(part).length);

const matchesCopy = (part: unknown, copy: unknown): boolean => {
  if (typeof part !== 'object' || typeof copy !== 'object' || part === null || copy === null)
    return Object.is(part, copy);
  if (Array.isArray(copy)) {
    if (!Array.isArray(part) || part.length !== copy.length) return false;
    for (let at = 0; at < copy.length; at++)
      if (part[at] !== copy[at] && !matchesCopy(part[at], copy[at])) return false;
    return true;
  }
  if (part.constructor !== Object) return false;
  const names = Object.keys(copy);
  let at = 0;
  for (const name in part) {
    const field = (part as Fields)[name];
    const copied = (copy as Fields)[name];
    if (name !== names[at++] || (field !== copied && !matchesCopy(field, copied))) return false;
  }
  return at === names.length;
};
