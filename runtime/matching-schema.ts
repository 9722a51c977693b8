/**
 * Ties a schema to the interface that documents it. If a field, its type or whether it is required differs, tsc
 * fails.
 */

import { z } from 'zod';

type AnyFunction = (...given: never[]) => unknown;

export const method = z.custom<AnyFunction>((value) => typeof value === 'function', 'must be a function');

/** As much of a type as a schema can check. */
type Outline<T> = T extends AnyFunction
  ? 'function'
  : T extends readonly (infer Item)[]
    ? Outline<Item>[]
    : T extends object
      ? { [Field in keyof T]-?: [undefined extends T[Field] ? 'optional' : 'required', Outline<NonNullable<T[Field]>>] }
      : T;

type Same<A, B> = [Outline<A>, Outline<B>] extends [Outline<B>, Outline<A>] ? unknown : 'differs from its interface';

/** Returns its argument: `matching<System>()(z.object({ … }))`. */
export const matching =
  <Documented>() =>
  <Schema extends z.ZodType>(schema: Schema & Same<z.output<Schema>, Documented>): Schema =>
    schema;
