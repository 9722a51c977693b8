/** Brute-force checks of the properties of a small core, independent of the searches. */

import type { Model } from '../src/model.ts';
import type { CheckOperation } from '../src/operation.ts';
import type { Violation } from '../src/outcome.ts';
import { textbookSearch } from '../src/textbook-search.ts';

export type AnyModel = Model<unknown, unknown, unknown>;
export type AnyOperation = CheckOperation<unknown, unknown>;
export type Operations = readonly AnyOperation[];

export const isLegal = (model: AnyModel, operations: Operations): boolean =>
  textbookSearch(model, operations).outcome === 'pass';

/**
 * Whether the strict operations have an order when each of the others may take effect within its interval, or not at
 * all.
 */
export const isLegalWith = (model: AnyModel, strict: Operations, others: Operations): boolean => {
  const all = [...strict, ...others];
  const seen = new Set<string>();
  const extend = (state: unknown, since: number, done: number): boolean => {
    const owed = strict.filter((one, at) => one.return !== null && (done & (1 << at)) === 0);
    if (owed.length === 0) return true;
    const key = `${since} ${done} ${model.key(state)}`;
    if (seen.has(key)) return false;
    seen.add(key);
    const until = Math.min(...owed.map((one) => one.return!));
    return all.some(({ input, output, call, return: end }, at) => {
      if ((done & (1 << at)) !== 0 || call > until || (end ?? since) < since) return false;
      const next = model.step(state, input, output);
      return next !== undefined && extend(next, Math.max(since, call), done | (1 << at));
    });
  };
  return extend(model.init(), Number.NEGATIVE_INFINITY, 0);
};

/**
 * Inputs for checking a core: the model at its starting state, its operations minus the one that observed that state,
 * and the rest.
 */
export interface CoreContext {
  readonly model: AnyModel;
  readonly core: Operations;
  readonly rest: Operations;
}

/**
 * Prepares a partition's core for checking. If it starts from an observed state, only operations called after the
 * observation are required. Concurrent ones may have preceded it, so they are optional, whether or not they belong to
 * the core.
 */
export const buildCoreContext = (model: AnyModel, part: Operations, { core, startsFrom }: Violation): CoreContext => {
  const all = part.filter(({ id }) => core.includes(id));
  if (startsFrom === null) return { model, core: all, rest: part.filter((one) => !all.includes(one)) };
  const teller = all.find(({ id }) => id === startsFrom.operation)!;
  const state = model.stateAfter!(teller.input, teller.output);
  const possible = part.filter((one) => one !== teller && (one.return ?? teller.call) >= teller.call);
  return {
    model: { ...model, init: () => state },
    core: possible
      .filter((one) => all.includes(one))
      .map((one) => (one.call > teller.return! ? one : { ...one, return: null })),
    rest: possible.filter((one) => !all.includes(one)),
  };
};

/**
 * IDs of core operations that the proof does not need. Excludes possible writers of values read in the core, which are
 * included to help the reader.
 */
export const findRedundantOperations = ({ model, core, rest }: CoreContext): readonly number[] => {
  const able = rest.filter((one) => !model.observes?.(one.input, one.output));
  const isWriter = (one: AnyOperation): boolean =>
    core.some((other) => other !== one && model.provides?.(one, other) !== undefined);
  const proof = core.filter((one) => !isWriter(one));
  return proof
    .filter((one) => {
      const others = core.filter((other) => other !== one);
      return !isLegalWith(model, others, [one, ...able]);
    })
    .map(({ id }) => id);
};
