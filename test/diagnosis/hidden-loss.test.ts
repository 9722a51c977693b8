import { expect, it } from 'vitest';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { examineTrial } from '../../series/nightly/failures/examine.ts';
import { KnownFailures } from '../../series/nightly/failures/known-failures.ts';
import { operation, read, trialWith } from '../reports/records.ts';

/** n2 serves the second write late. */
const lag = [operation(1, 'write', 1), operation(2, 'write', 2), read(3, 1, 'n2'), read(4, 2, 'n2')];

it('a loss is not proved by an earlier stale read of the same write', async () => {
  const data = await trialWith({ operations: [...lag, read(8, 1), read(9, 1)] });
  expect(diagnose(data).anomalies.map((anomaly) => diagnoseAnomaly(data, anomaly))).toMatchObject([
    { fate: 'lost', loss: { write: { value: 2 }, read: { node: 'n1', invokedAt: 8e9 } } },
    { fate: 'late', loss: null },
  ]);
});

it.each([
  { later: [read(8, 2), read(9, 2)], title: 'Acknowledged write lost' },
  { later: [read(8, 2), operation(9, 'cas', [2, 4]), read(10, 4)], title: 'Acknowledged write not found' },
])('a nightly run names the write and the read of a loss behind a stale read: $title', async ({ later, title }) => {
  const data = await trialWith({ operations: [...lag, operation(5, 'write', 3), ...later] });
  const trial = { ...data.trial, provenance: { storeKey: 'store' } };
  const symptoms = examineTrial({}, { ...data, trial }).map(({ fingerprint }) => fingerprint);
  const [loss] = new KnownFailures().identifySeparate({ fingerprint: null, symptoms }, 'store');
  expect(symptoms[0]?.title).toContain('Stale read');
  expect(loss?.fingerprint?.title).toContain(title);
  expect(loss?.finding?.headline).toMatch(/returned 2.*write of 3/);
});
