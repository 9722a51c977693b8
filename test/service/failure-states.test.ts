import { expect, it } from 'vitest';
import { FailureStates } from '../../service/failure-states.ts';
import { buildFailedItem, buildItem, buildNightlyRun, buildReplays } from '../series/nightly/records.ts';

const lost = buildFailedItem('violation', 'lost', { trial: 'first' });
const id = lost.fingerprint?.id ?? '';
const found = buildNightlyRun(1, [lost]);
const expected = [{ failure: id, reason: 'ticket 12', until: '2027-01-01', hasExpired: false }];

it.each([
  { state: 'open', change: {} },
  { state: 'expected', change: { ...buildReplays(lost, false), expected } },
  { state: 'closed', change: buildReplays(lost) },
])('a failure and its trial are listed as $state after a later nightly run', ({ state, change }) => {
  const states = new FailureStates([found, buildNightlyRun(2, [buildItem()], change)]);
  expect(states.ofFingerprint(id)).toBe(state);
  expect(states.ofTrials([{ id: 'first' }])).toBe(state);
  expect(states.ofFingerprint('0123456789ab')).toBe('not tracked');
});

it('a closed failure is open again once a later trial shows it', () => {
  const states = new FailureStates([found, buildNightlyRun(2, [buildItem()], buildReplays(lost))]);
  expect(states.ofFingerprint(id, Date.UTC(2026, 10, 3))).toBe('open');
});
