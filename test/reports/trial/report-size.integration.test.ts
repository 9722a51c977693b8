import { expect, test } from 'vitest';
import { renderReport } from '../../../reports/trial/report.ts';
import { fault } from '../cluster-model.ts';
import { decodeEmbeddedData } from '../embedded-data.ts';
import { large } from '../fixtures.ts';

test('a report takes at most two million bytes for 100,000 operations, however much else was recorded', async () => {
  const data = await large(100_000);
  const plain = renderReport(data);
  expect(Buffer.byteLength(plain)).toBeLessThan(2e6);
  expect(decodeEmbeddedData(plain).operations.length).toBe(100_000);
  const crowded = renderReport({
    ...data,
    faults: Array.from({ length: 300 }, (_, i) =>
      fault(i, 'kill', [`n${i % 5}`], i * 60, i * 60 + 30, `n${i % 5} killed`, { dropped: i }),
    ),
    messages: data.operations.map((one, i) => ({
      id: i,
      from: 'n1',
      to: 'n2',
      type: 'AppendEntries',
      term: i % 97,
      sentAt: one.invokedAt,
      arrivedAt: one.completedAt,
      detail: { index: one.invokedAt % 7919 },
    })),
    logs: data.operations.map((one) => ({
      at: one.invokedAt,
      node: 'n1',
      level: 'warn' as const,
      text: `entry ${one.invokedAt % 104729} of client ${one.process}`,
    })),
  });
  expect(Buffer.byteLength(crowded)).toBeLessThan(2e6);
  const { record, operations } = decodeEmbeddedData(crowded);
  expect(record.totals).toMatchObject({ operations: 100_000, messages: 100_000, logs: 100_000 });
  for (const index of data.verdict.anomalies[0]?.core ?? [])
    expect(operations.some((one) => one.index === index)).toBe(true);
});
