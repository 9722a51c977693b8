/**
 * Detects a step that changes the state it was given. A search returns to earlier states, so that could give either
 * verdict. A small state is compared with a copy at every step, which is cheap. Any other is compared by its key or its
 * text, which may cost far more than the step. So while `isSampling`, only some of those steps are checked at once,
 * and `watch` finds the other changes at the end of a search.
 */

import { ModelContractError } from '../model.ts';
import { kindOf } from '../model-checks/try-step.ts';
import { StateSerializer } from '../state-serializer.ts';
import { Snapshots } from './snapshots.ts';
import type { SuppliedFunctions } from './supplied-functions.ts';

type Fields = Record<string, unknown>;

/** A state with more parts than this is not copied, since its key may well be cheaper. */
const PARTS_MAX = 200;
/** Of each kind of operation, the samples are the first steps, and then ever fewer. */
const FIRST_SAMPLES = 4;
const SAMPLE_GROWTH = 2;
const KINDS_MAX = 100;

export class MutationGuard<S, I, O> {
  isSampling = false;
  hasSkippedSteps = false;
  private readonly model: SuppliedFunctions<S, I, O>;
  private readonly identify: (state: S) => string | number;
  private readonly copier = new Copier();
  private readonly stepsByKind = new Map<unknown, { count: number; nextSample: number }>();
  private snapshots: Snapshots | null = null;
  private latest: S | undefined;
  private copy: S | undefined;
  private identity: string | number | undefined;

  constructor(model: SuppliedFunctions<S, I, O>) {
    this.model = model;
    const serializer = new StateSerializer();
    // `equal` is of no use here: a state that was changed in place still equals itself.
    this.identify = model.hasKey ? model.key : (state) => serializer.serialize(state);
  }

  readonly step = (state: S, input: I, output: O | undefined): S | undefined => {
    const { model, identify } = this;
    if (typeof state !== 'object' && typeof state !== 'function') return model.step(state, input, output);
    if (state !== this.latest) {
      this.latest = state;
      this.copy = this.copier.copy(state);
      this.identity = undefined;
    }
    const { copy } = this;
    if (copy === undefined) {
      if (this.skips(state, input)) return model.step(state, input, output);
      this.identity ??= identify(state);
    }
    const next = model.step(state, input, output);
    if (copy !== undefined && matchesCopy(state, copy)) return next;
    // A step may change what the key ignores, such as a cache.
    if (identify(state) === (copy === undefined ? this.identity : identify(copy))) return next;
    throw new TypeError(
      `step of the model ${model.name} changed its state to ${model.describe(state)} on ${model.describe(input)}; return a changed copy instead`,
    );
  };

  /**
   * Returns false if the search changed a state, perhaps only where the model's own key does not look.
   * @throws ModelContractError if it changed one, and the model has no key of its own
   */
  watch(search: () => void): boolean {
    const snapshots = new Snapshots();
    this.snapshots = snapshots;
    try {
      search();
    } finally {
      this.snapshots = null;
    }
    const changed = snapshots.findChangedPart();
    if (changed === undefined || this.hasOwnKey) return changed === undefined;
    throw new ModelContractError(
      `step of the model ${this.model.name} changed its state: a part of it became ${this.model.describe(changed)}; return a changed copy instead`,
    );
  }

  private get hasOwnKey(): boolean {
    return this.model.hasKey && this.model.unorderedKey === undefined;
  }

  private skips(state: S, input: I): boolean {
    if (!this.isSampling) return false;
    this.snapshots?.add(state);
    if (this.isSample(input) || (this.snapshots?.hasOpaqueParts && this.hasOwnKey)) return false;
    this.hasSkippedSteps = true;
    return true;
  }

  private isSample(input: I): boolean {
    const { stepsByKind } = this;
    const kind = stepsByKind.size < KINDS_MAX ? kindOf(input) : undefined;
    const steps = stepsByKind.get(kind) ?? { count: 0, nextSample: 0 };
    if (steps.count === 0) stepsByKind.set(kind, steps);
    if (++steps.count < steps.nextSample) return false;
    if (steps.count >= FIRST_SAMPLES) steps.nextSample = steps.count * SAMPLE_GROWTH;
    return true;
  }
}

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
