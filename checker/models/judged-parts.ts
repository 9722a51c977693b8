/** How a model declares which arguments and answers it reads. unjudged.ts compares that with a history. */

import type { Operation } from '../../history/operation.ts';

/** What a model reads of the operations of one function. */
export interface JudgedParts {
  readonly argument: boolean;
  /** A predicate if the model reads only some forms of answer. */
  readonly answer: boolean | ((operation: Operation) => boolean);
}

/** By function name. Nothing is read of a function that is not listed. */
export type JudgedPartsByFunction = { readonly [f: string]: JudgedParts };

export const ARGUMENT: JudgedParts = { argument: true, answer: false };
export const ANSWER: JudgedParts = { argument: false, answer: true };
export const ARGUMENT_AND_ANSWER: JudgedParts = { argument: true, answer: true };
export const ARGUMENT_AND_FLAG: JudgedParts = { argument: true, answer: ({ result }) => typeof result === 'boolean' };
