/**
 * A reason says why a trial did not pass. It is a code with data (see sentences.ts). Its sentence is stored with it, so
 * that a version that does not know the code can still show it.
 */

import type { z } from 'zod';
import type { reasonSchema } from '../schemas/reason.ts';
import { type ReasonCode, SENTENCES } from './sentences.ts';

export type Reason = Readonly<z.output<typeof reasonSchema>>;

/** Creates a reason: `because('node-threw', { node, cause })`. */
export function because<Code extends ReasonCode>(code: Code, ...args: Parameters<(typeof SENTENCES)[Code]>): Reason {
  const data = (args[0] ?? {}) as Reason['data'];
  return { code, data, text: SENTENCES[code](data as never) };
}

/** The same reason, worded with other data. Not for stored reasons, whose code or data may be another version's. */
export function reword(
  { code, data }: Reason,
  changes: { readonly subject?: string; readonly advice?: string },
): Reason {
  const changed = { ...data, ...changes };
  return { code, data: changed, text: SENTENCES[code as ReasonCode](changed as never) };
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
export interface VerdictReasons {
  /** The reasons for an unknown, vacuous or broken outcome, one sentence each. */
  readonly reasons: readonly string[];
  /** Their codes and data. Hints and notes have none. */
  readonly codedReasons?: readonly Reason[] | undefined;
}

/** A plain string is a hint or a note, which has no code. */
export function buildVerdictReasons(entries: readonly (Reason | string)[]): VerdictReasons {
  const codedReasons = entries.filter((entry) => typeof entry !== 'string');
  const reasons = entries.map((entry) => (typeof entry === 'string' ? entry : entry.text));
  return reasons.length === 0 ? { reasons } : { reasons, codedReasons };
}

export function reasonsOf({ reasons, codedReasons = [] }: VerdictReasons): Reason[] {
  return reasons.map((sentence) => codedReasons.find(({ text }) => text === sentence) ?? reasonFor(sentence));
}

export function hasReason(verdict: VerdictReasons, ...codes: readonly ReasonCode[]): boolean {
  return reasonsOf(verdict).some(({ code }) => codes.includes(code as ReasonCode));
}

/** Whether the reason names a call that the simulator has refused, other than an optional call. */
export const namesRefusedCall = ({ code }: Reason): boolean =>
  code === 'call-refused' || code === 'call-tolerated' || code === 'datagram-dropped';
