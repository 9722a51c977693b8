/** What the pages say about the failures that the configuration expects. */

import type { ExpectedFailure, NightlyRun } from '../../history/store/nightly-run.ts';

export function describeExpected({ reason, until, hasExpired }: ExpectedFailure): string {
  return hasExpired ? `was expected until ${until}, which has passed: ${reason}` : `expected until ${until}: ${reason}`;
}

/** An entry that outlives its bug would hide the next one, and a mistyped one does nothing. */
export function unusedExpectations({ expected = [], items, endedAt, shard }: NightlyRun): string[] {
  if (endedAt === null || shard !== null) return [];
  return expected
    .filter(({ failure }) => !items.some(({ fingerprint }) => fingerprint?.id === failure))
    .map(
      ({ failure, reason }) =>
        `${failure} (${reason}); check its id in "expectedFailures", or remove it if it is fixed`,
    );
}
