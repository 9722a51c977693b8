/**
 * Describes a nightly run's expected failures: known violations that the configuration lists under `expectedFailures`,
 * so that they don't fail the run until a given date.
 */

import { type ExpectedFailure, type Fingerprint, mayExcuse, type NightlyRun } from '../../history/store/nightly-run.ts';
import { truncate } from '../../runtime/text.ts';

const STACK_ADVICE =
  'the crash left neither a stack nor an error. Simulate a build with symbols, with gdb installed, or build with -fsanitize=address, and expect its new id';

export function describeExpected({ reason, until, hasExpired }: ExpectedFailure): string {
  return hasExpired ? `was expected until ${until}, which has passed: ${reason}` : `expected until ${until}: ${reason}`;
}

/**
 * Lists the entries that matched no failure in a finished, unsharded run. They deserve a warning: an entry for a fixed
 * bug would hide its return, and a mistyped one has no effect.
 */
export function describeUnusedExpectations({
  expected = [],
  items,
  endedAt,
  shard,
  replays = [],
}: NightlyRun): string[] {
  if (endedAt === null || shard !== null) return [];
  const seen = items.flatMap(({ fingerprint, symptoms = [] }) => [fingerprint, ...symptoms]);
  // Such a crash may be the very one that an entry names.
  if (seen.some((fingerprint) => fingerprint?.isStackUnread)) return [];
  return expected
    .filter(({ failure }) => !seen.some((fingerprint) => fingerprint?.id === failure))
    .filter(({ failure }) => !replays.some((replay) => replay.failure === failure && !replay.isGone))
    .map(
      ({ failure, reason }) =>
        `${failure} (${reason}) was not seen: check its id in "expectedFailures", or remove it if it is fixed`,
    );
}

/** An entry that has excused a symptom with another id is wider than it need be. Says what to replace it with. */
export function describeWideExpectations({ expected = [], items }: NightlyRun): string[] {
  return expected.flatMap(({ failure }) => {
    const excused = items
      .filter(({ fingerprint, isExpected }) => isExpected && fingerprint?.id === failure)
      .flatMap(({ symptoms = [] }) => symptoms.filter(({ formerIds, isStackUnread }) => formerIds && !isStackUnread));
    if (excused.every((symptom) => isNarrow(failure, symptom))) return [];
    if (excused.some(({ identifiedBy }) => identifiedBy === 'exit'))
      return `${failure} is an id of an earlier release, and excuses unrelated crashes too: ${STACK_ADVICE}`;
    const choices = new Map(
      excused.filter(({ id }) => id !== failure).map(({ id, title }) => [id, `${id} for "${truncate(title, 70)}"`]),
    );
    const lacksCause = excused.some(({ formerIds = [], identifiedBy }) => !identifiedBy && formerIds[1] === failure);
    const flaw = lacksCause ? 'does not name the fault that the failure needs' : 'is an id of an earlier release';
    return `${failure} ${flaw}, and may excuse other failures too: in "expectedFailures", replace it with ${[...choices.values()].join(' or ')}`;
  });
}

/** 0.4.0 made its id, which follows that of 0.3.0, from the message too. */
const isNarrow = (failure: string, { id, identifiedBy, formerIds = [], possibleIds = [] }: Fingerprint): boolean =>
  id === failure || possibleIds.includes(failure) || (identifiedBy === 'message' && formerIds[1] === failure);

/** Says why a crash has failed the run although the configuration names it, or would if it did. */
export function describeUnexpectableCrashes({ expected = [], items }: NightlyRun): string[] {
  if (expected.length === 0) return [];
  const ids = items.flatMap(({ fingerprint }) =>
    fingerprint && !fingerprint.isStackUnread && !mayExcuse(fingerprint.id, fingerprint) ? fingerprint.id : [],
  );
  return [...new Set(ids)].map((id) => `${id} cannot be expected, since unrelated crashes share it: ${STACK_ADVICE}`);
}

/** Also for a run that expects nothing yet, since its ids are the ones that the user would copy. */
export function describeUnreadStacks({ items }: NightlyRun): string[] {
  const warnings = items
    .flatMap(({ symptoms = [] }) => symptoms.filter(({ isStackUnread }) => isStackUnread))
    .map(({ id, lacksGdb }) =>
      lacksGdb
        ? `install gdb (apt-get install gdb) before you expect the crash ${id}: without gdb it has no stack, and so another id than with it`
        : `do not expect the crash ${id}: the replay for its stack was interrupted or failed, and a complete run gives it another id`,
    );
  return [...new Set(warnings)];
}
