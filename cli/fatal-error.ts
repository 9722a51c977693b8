/** Turns a fatal error into a message and an exit code. */

import { EXIT_INTERRUPTED, EXIT_USAGE, exitCodeOf } from '../history/outcome.ts';
import { StoreError } from '../history/store/store-error.ts';
import { InputError } from '../trial/input-error.ts';
import { printProblem, printStderr } from './output/print.ts';

/**
 * Errors of the results database that count as wrong usage. The rest come from the environment: a lock, a full disk, an
 * unreadable file.
 */
const USAGE_ERROR_CODES: readonly StoreError['code'][] = [
  'missing',
  'not-a-store',
  'version',
  'place',
  'no-such-trial',
];

/** A shutdown request ended the command before it had anything to judge. */
export class InterruptedError extends Error {
  override readonly name = 'InterruptedError';
}

/**
 * Prints one line for errors that the user can fix. Prints a stack only for internal errors, and only with ORDEAL_DEBUG
 * set.
 */
export function reportFatalError(error: unknown): number {
  if (error instanceof InputError || error instanceof StoreError) {
    // Configuration errors have one line per problem.
    if (error instanceof InputError && error.listsProblems) printStderr(`ordeal: ${error.message}\n`);
    else printProblem(error.message);
    return error instanceof StoreError && !USAGE_ERROR_CODES.includes(error.code) ? exitCodeOf('broken') : EXIT_USAGE;
  }
  const failure = error instanceof Error ? error : new Error(String(error));
  const hasErrorCode = 'code' in failure && typeof failure.code === 'string';
  if (hasErrorCode || process.env.ORDEAL_DEBUG === undefined) printProblem(failure.message);
  else printStderr(`ordeal: ${failure.stack}\n`);
  return error instanceof InterruptedError ? EXIT_INTERRUPTED : exitCodeOf('broken');
}
