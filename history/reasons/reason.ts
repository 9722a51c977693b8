/**
 * A reason is a code with data. Its sentence is stored with it, so that a version that does not know the code can still
 * show it.
 */

import { type ReasonCode, SENTENCES } from './sentences.ts';
import { storedReason } from './stored-sentences.ts';

export type Reason = {
  readonly code: string;
  readonly data: { readonly [field: string]: string | number };
  readonly text: string;
};

export function because<Code extends ReasonCode>(code: Code, ...given: Parameters<(typeof SENTENCES)[Code]>): Reason {
  const data = (given[0] ?? {}) as Reason['data'];
  return { code, data, text: SENTENCES[code](data as never) };
}

/** Carries a reason to the code that ends the trial. */
export class ReasonError extends Error {
  readonly reason: Reason;

  constructor(reason: Reason, options?: ErrorOptions) {
    super(reason.text, options);
    this.reason = reason;
  }
}

/** The reason for anything that was thrown, or for a sentence that has no code of its own. */
export function reasonFor(error: unknown): Reason {
  if (error instanceof ReasonError) return error.reason;
  const text = error instanceof Error ? error.message : String(error);
  return because('other', { cause: text });
}

/** How a verdict holds its reasons. */
export interface Reasoned {
  /** The reasons for an unknown, vacuous or broken outcome, one sentence each. */
  readonly reasons: readonly string[];
  /** Their codes and data. Hints and notes have none. The verdicts of earlier versions lack the list. */
  readonly codedReasons?: readonly Reason[] | undefined;
}

export function reasoned(all: readonly (Reason | string)[]): Reasoned {
  const codedReasons = all.filter((one) => typeof one !== 'string');
  const reasons = all.map((one) => (typeof one === 'string' ? one : one.text));
  return reasons.length === 0 ? { reasons } : { reasons, codedReasons };
}

export function reasonsOf({ reasons, codedReasons }: Reasoned): Reason[] {
  if (codedReasons === undefined) return reasons.map(storedReason);
  return reasons.map((sentence) => codedReasons.find(({ text }) => text === sentence) ?? reasonFor(sentence));
}

export function hasReason(verdict: Reasoned, ...codes: readonly ReasonCode[]): boolean {
  return reasonsOf(verdict).some(({ code }) => codes.includes(code as ReasonCode));
}
