/** A user's own model of a register. */

import type { Json, Model } from 'ordeal';
import type { Invocation } from '../../../history/operation.ts';
import { apply } from '../store/data-types.ts';
import { note } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';
import { makes } from './mistakes.ts';

interface Holder {
  wrap(value: Json): unknown;
  unwrap(state: never): Json | undefined;
}

class Hidden {
  readonly #value: Json;
  constructor(value: Json) {
    this.#value = value;
  }
  read(): Json {
    return this.#value;
  }
}

const HOLDERS = {
  list: { wrap: (value) => [value], unwrap: ([value]: Json[]) => value },
  map: { wrap: (value) => new Map([['value', value]]), unwrap: (state: Map<string, Json>) => state.get('value') },
  set: { wrap: (value) => new Set([value]), unwrap: ([value]: Set<Json>) => value },
  'nested-map': {
    wrap: (value) => ({ cells: new Map([[0, value]]) }),
    unwrap: ({ cells }: { cells: Map<number, Json> }) => cells.get(0),
  },
  bare: { wrap: (value) => value, unwrap: (value: Json) => value },
  hidden: { wrap: (value) => new Hidden(value), unwrap: (state: Hidden) => state.read() },
} satisfies { readonly [name: string]: Holder };

function holder(): Holder {
  if (thisCase.mistake === 'model-hides-its-state') return HOLDERS.hidden;
  if (thisCase.mistake === 'model-returns-null') return HOLDERS.bare;
  return HOLDERS[thisCase.mistake === 'model-changes-its-state' ? 'list' : (thisCase.model ?? 'list')];
}

function step(state: unknown, operation: Invocation, result: Json | undefined): unknown {
  note('model consulted');
  if (makes('model-throws')) throw new TypeError('state.get is not a function');
  if (makes('model-is-async')) return Promise.resolve(state);
  const [value, expected] = apply(holder().unwrap(state as never) ?? null, operation);
  const isPossible = result === undefined ? !makes('model-forgets-timeouts') : result === expected;
  if (makes('model-returns-pair')) return [isPossible, holder().wrap(value)];
  if (makes('model-returns-boolean')) return isPossible;
  const readsOtherValue = operation.f === 'read' && state !== null && result !== null;
  if (!isPossible) return readsOtherValue && makes('model-returns-null') ? null : undefined;
  return thisCase.mistake === 'model-changes-its-state' ? (state as Json[]).fill(value) : holder().wrap(value);
}

export default { name: 'own-register', init: () => holder().wrap(null), step } satisfies Model;
