import { expect, it } from 'vitest';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import {
  describeUnexpectableCrashes,
  describeUnreadStacks,
  describeUnusedExpectations,
} from '../../../reports/nightly/expected.ts';
import { buildItem, buildNightlyRun, titled } from '../../series/nightly/records.ts';

const ID_WITH_STACK = 'bbbbbbbbbbbb';

it.each(['exit', 'message'] as const)(
  'a crash whose stack was not read gets a warning and no other advice: %s',
  (identifiedBy) => {
    const crash: Fingerprint = {
      id: 'cccccccccccc',
      outcome: 'violation',
      ...titled('Crash'),
      identifiedBy,
      isStackUnread: true,
    };
    const item = buildItem({ outcome: 'violation', fingerprint: crash, symptoms: [crash] });
    const expected = [ID_WITH_STACK].map((failure) => ({
      failure,
      reason: 'known',
      until: '2999-01-01',
      hasExpired: false,
    }));
    const run = buildNightlyRun(1, [item], { expected });
    expect(describeUnreadStacks(run).join()).toContain(`do not expect the crash ${crash.id}`);
    const advisers = [describeUnexpectableCrashes, describeUnusedExpectations];
    expect(advisers.flatMap((advise) => advise(run))).toEqual([]);
  },
);
