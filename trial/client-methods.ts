/** Which methods a system's client has, and which of them a trial put to the test. */

import type { Operation } from '../history/operation.ts';

export interface ClientMethods {
  readonly offered: readonly string[];
  /** Those that succeeded at least once, in any phase. */
  readonly succeeded: readonly string[];
}

export function summarizeClientMethods(
  offered: Iterable<string> | undefined,
  operations: readonly Operation[],
): ClientMethods {
  const succeeded = new Set<string>();
  for (const { f, outcome } of operations) if (outcome === 'ok') succeeded.add(f);
  return { offered: [...(offered ?? [])], succeeded: [...succeeded] };
}
