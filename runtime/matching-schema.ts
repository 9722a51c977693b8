/**
 * Ties a schema to the interface that documents it. If a field, its type or whether it is required differs, tsc
 * fails.
 */

import { z } from 'zod';

type AnyFunction = (...args: never[]) => unknown;

export const functionSchema = z.custom<AnyFunction>((value) => typeof value === 'function', 'must be a function');

/** As much of a type as a schema can check. */
type CheckableShape<T> = T extends AnyFunction
  ? 'function'
  : T extends readonly (infer Item)[]
    ? CheckableShape<Item>[]
    : T extends object
      ? {
          [Field in keyof T]-?: [
            undefined extends T[Field] ? 'optional' : 'required',
            CheckableShape<NonNullable<T[Field]>>,
          ];
        }
      : T;

type SameShape<A, B> = [CheckableShape<A>, CheckableShape<B>] extends [CheckableShape<B>, CheckableShape<A>]
  ? unknown
  : 'differs from its interface';

/** Returns its argument: `schemaMatching<System>()(z.object({ … }))`. */
export const schemaMatching =
  <Documented>() =>
  <Schema extends z.ZodType>(schema: Schema & SameShape<z.output<Schema>, Documented>): Schema =>
    schema;
