import { expect, it } from 'vitest';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import {
  describeUnexpectableCrashes,
  describeUnreadStacks,
  describeUnusedExpectations,
  describeWideExpectations,
} from '../../../reports/nightly/expected.ts';
import { buildItem, buildNightlyRun } from '../../series/nightly/records.ts';

const FORMER_ID = 'aaaaaaaaaaaa';
const ID_WITH_STACK = 'bbbbbbbbbbbb';

it.each([
  { identifiedBy: 'exit', listedAs: 'cccccccccccc' },
  { identifiedBy: 'message', listedAs: FORMER_ID },
] as const)('a crash whose stack was not read gets a warning and no other advice: %j', ({ identifiedBy, listedAs }) => {
  const crash: Fingerprint = {
    id: 'cccccccccccc',
    outcome: 'violation',
    title: 'Crash',
    formerIds: [FORMER_ID],
    identifiedBy,
    isStackUnread: true,
  };
  const fingerprint = { ...crash, id: listedAs };
  const item = buildItem({ outcome: 'violation', fingerprint, symptoms: [crash], isExpected: listedAs === FORMER_ID });
  const expected = [FORMER_ID, ID_WITH_STACK].map((failure) => ({
    failure,
    reason: 'known',
    until: '2999-01-01',
    hasExpired: false,
  }));
  const run = buildNightlyRun(1, [item], { expected });
  expect(describeUnreadStacks(run).join()).toContain(`do not expect the crash ${crash.id}`);
  const advisers = [describeUnexpectableCrashes, describeUnusedExpectations, describeWideExpectations];
  expect(advisers.flatMap((advise) => advise(run))).toEqual([]);
});
