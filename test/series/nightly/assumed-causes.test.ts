import { expect, it } from 'vitest';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import type { KeptFind } from '../../../series/finds/kept-find.ts';
import type { Cause } from '../../../series/identity/cause.ts';
import { withoutAssumedCauses } from '../../../series/nightly/execute/assumed-causes.ts';
import { KnownFailures } from '../../../series/nightly/failures/known-failures.ts';
import type { ItemContext, ItemResult } from '../../../series/nightly/item.ts';
import { buildSummary } from '../summaries.ts';
import { titled } from './records.ts';

const possible: Cause[] = ['power-loss', 'shutdown', 'process-crash'];
const buildLoss = (cause: Cause) =>
  buildSummary('violation', { world: 'simulator', cause: { isProved: false, cause, possible } });

it.each<{ expected: Cause; reducedTo: Cause; isExcused: boolean }>([
  { expected: 'process-crash', reducedTo: 'power-loss', isExcused: false },
  { expected: 'process-crash', reducedTo: 'shutdown', isExcused: false },
  { expected: 'process-crash', reducedTo: 'process-crash', isExcused: true },
  { expected: 'shutdown', reducedTo: 'shutdown', isExcused: true },
])(
  'expecting $expected, a loss at a power cut that reruns reduced to $reducedTo is excused: $isExcused',
  async (given) => {
    const entry = { failure: given.expected, reason: '', until: '2099-01-01', hasExpired: false };
    const known = new KnownFailures([], [entry]);
    // Each cause stands for the id that it would give.
    const loss: Fingerprint = {
      id: 'power-loss',
      outcome: 'violation',
      ...titled('Loss'),
      standsAlone: true,
      possibleIds: possible,
    };
    const kept = { find: buildLoss('power-loss'), experiment: { reduced: { trial: buildLoss(given.reducedTo) } } };
    const found: Partial<ItemResult> = { symptoms: [loss] };
    const result = await withoutAssumedCauses(found as ItemResult, kept as KeptFind, { known } as ItemContext);
    expect(known.excuses(result.symptoms ?? [])).toBe(given.isExcused);
  },
);

it('an expected kill does not excuse a loss at a power cut behind an expected crash', async () => {
  const entries = ['crash', 'process-crash'].map((failure) => ({
    failure,
    reason: '',
    until: '2099-01-01',
    hasExpired: false,
  }));
  const known = new KnownFailures([], entries);
  const crash: Fingerprint = { id: 'crash', outcome: 'violation', ...titled('Crash'), standsAlone: true };
  const found: Partial<ItemResult> = { symptoms: [crash, { ...crash, id: 'power-loss', possibleIds: possible }] };
  const kept = { find: buildSummary('violation', { world: 'simulator' }) };
  expect(known.excuses(found.symptoms ?? [])).toBe(true);
  const result = await withoutAssumedCauses(found as ItemResult, kept as KeptFind, { known } as ItemContext);
  expect(known.excuses(result.symptoms ?? [])).toBe(false);
});
