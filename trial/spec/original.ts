/**
 * A shrunk spec keeps the trial that it was shrunk from in its field `original`, and so do bundles and regressions.
 * Shrinking removes all slack, so a change that only makes a bug rarer often lets the shrunk trial pass.
 *
 * `original` holds only the scenario: the world, seed, load and faults. What is tested always comes from the enclosing
 * spec. So `--set` applies to both trials, and a bundle cannot name further code to run.
 */

import { InputError } from '../input-error.ts';
import type { CompleteSpec, SpecInput } from './schema.ts';
import { parseSpec } from './spec.ts';
import { TESTED_FIELDS } from './tested.ts';

const SHARED_FIELDS: readonly string[] = [...TESTED_FIELDS, 'environment', 'original'];

const selectShared = (spec: object) =>
  Object.fromEntries(Object.entries(spec).filter(([name]) => SHARED_FIELDS.includes(name)));
const selectScenario = (spec: object) =>
  Object.fromEntries(Object.entries(spec).filter(([name]) => !SHARED_FIELDS.includes(name)));

/** Notes in `shrunk` that it comes from `source`. If that was shrunk itself, the first original stays. */
export function withOriginal(shrunk: CompleteSpec, source: CompleteSpec): CompleteSpec {
  return { ...shrunk, original: source.original ?? selectScenario(source) };
}

/** Null if the spec has no original. Throws InputError if it does not suit the system. */
export function buildOriginalSpec(spec: CompleteSpec): CompleteSpec | null {
  if (spec.original === undefined) return null;
  // Shrinking keeps the date, so it differs only if the user has replaced it.
  const date = spec.date === undefined ? {} : { date: spec.date };
  try {
    return parseSpec({ ...selectScenario(spec.original), ...selectShared(spec), ...date } as SpecInput);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`the trial that it was shrunk from ("original" in its spec) cannot run: ${error.message}`);
  }
}
