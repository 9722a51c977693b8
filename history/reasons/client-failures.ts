import type { Reason } from './reason.ts';
import type { ReasonCode } from './sentences.ts';

const CLIENT_FAILURES: readonly string[] = [
  'error-unhandled',
  'answer-not-json',
  'cas-not-boolean',
  'update-returned-false',
  'code-looped',
  'code-stuck',
  'code-spun',
  'code-blocked',
  'code-exited',
  'process-crashed',
  'client-crashed',
  'client-broke-protocol',
] satisfies ReasonCode[];

/** A user's client can end a trial in these ways when it gets arguments that it was not written for. */
export const isClientFailure = ({ code }: Pick<Reason, 'code'>): boolean => CLIENT_FAILURES.includes(code);
