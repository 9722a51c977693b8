/** Calls the functions of a system file that set up and end a trial. */

import { because, ReasonError } from '../../history/reasons/reason.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import type { Node, Role } from './system.ts';

const FUNCTION_TIMEOUT_MS = 60_000;

/** Calls the `joinStep` of a system or a role for each of its nodes but the first. */
export async function runJoinSteps(
  system: string,
  owner: Role | undefined,
  [first, ...others]: readonly Node[],
): Promise<void> {
  for (const node of others)
    await runUserFunction(system, `join for ${node.id}`, async () => owner?.joinStep?.(node, first as Node));
}

/**
 * Runs a function of the system file with a timeout. Rejects with an Error that names the function, and its source
 * location if that is given.
 */
export async function runUserFunction<T>(
  system: string,
  name: string,
  action: () => Promise<T>,
  location?: string,
): Promise<T> {
  try {
    return await withTimeout(action(), FUNCTION_TIMEOUT_MS, `it did not end within ${FUNCTION_TIMEOUT_MS / 1000} s`);
  } catch (error) {
    const data = { name, system, cause: messageOf(error), ...(location !== undefined && { place: location }) };
    throw new ReasonError(because('function-failed', data), { cause: error });
  }
}
