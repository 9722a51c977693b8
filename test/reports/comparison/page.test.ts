import { describe, expect, it } from 'vitest';
import { toPeriod } from '../../../diagnosis/faults/find-periods.ts';
import type { SystemResult } from '../../../reports/comparison/compared-trial.ts';
import { summarizeForComparison } from '../../../reports/comparison/compared-trial.ts';
import { renderComparison } from '../../../reports/comparison/page.ts';
import { describeComparison } from '../../../reports/comparison/sentence.ts';
import { measuredComparison } from '../fixtures.ts';
import { anomaly, fault, operation, read, textOf, trialWith } from '../records.ts';

describe('the page of a comparison', () => {
  it('says in one sentence which system lost confirmed writes', async () => {
    const { trials } = await measuredComparison();
    const [first] = trials as readonly [SystemResult];
    const told = (...given: readonly Partial<SystemResult>[]): string =>
      describeComparison(given.map((one) => ({ ...first, answeredWrongly: one.outcome === 'violation', ...one })));
    const losing = { system: 'a', outcome: 'violation', confirmed: 4000, lost: 1200 } as const;
    const stale = { system: 'b:wait=1', outcome: 'violation', lost: 0 } as const;
    expect(told(losing, stale, { system: 'c', outcome: 'pass', lost: 0 })).toBe(
      'a lost 1,200 of 4,000 writes that it had confirmed. b with wait=1 lost none, but gave some wrong answers. c kept everything, and every answer was right.',
    );
    expect(told({ system: 'd', outcome: 'vacuous', lost: 0 })).toBe('nothing was proved about d.');
    expect(told({ system: 'e', outcome: 'violation', lost: 0, answeredWrongly: false, faults: [] })).toBe(
      'e failed without giving a wrong answer. No fault was injected.',
    );
  });

  it('does not call a crash a wrong answer', async () => {
    const comparison = await measuredComparison();
    const crashed = { outcome: 'violation', lost: 0, answeredWrongly: false } as const;
    const page = renderComparison({ ...comparison, trials: comparison.trials.map((one) => ({ ...one, ...crashed })) });
    expect(page).toContain('It failed without giving a wrong answer');
    expect(page).not.toContain('answers were wrong');
  });

  it('escapes external text', async () => {
    const comparison = await measuredComparison();
    const trials = comparison.trials.map((trial) => ({ ...trial, system: '<img src=x>', sentence: '<b>bold</b>' }));
    const page = renderComparison({ ...comparison, trials, command: '</code><script>' });
    expect(page).not.toMatch(/<img|<b>|<script/);
  });
});

it('a compared trial counts lost and unanswered operations, and measures outages while the clients ran', async () => {
  const operations = [
    operation(5, 'add', 1, { completedAt: 8e9 }),
    operation(6, 'add', 2),
    operation(7, 'add', 3, { outcome: 'info' }),
    operation(9, 'add', 4, { outcome: 'fail' }),
    read(18, [1], 'n2'),
    read(19, [1]),
  ];
  const data = await trialWith({ operations }, 'set');
  const system = { name: 'store', summary: '' };
  const compared = summarizeForComparison(system, data, null, 6e9);
  expect(compared).toMatchObject({
    confirmed: 2,
    lost: 1,
    operations: 6,
    unanswered: 2,
    beganAt: 5e9,
    silenceNs: 3e9,
    answeredWrongly: true,
  });
  expect(compared.bins.filter(({ kept, lost }) => kept + lost > 0)).toEqual([
    { kept: 0, lost: 1 },
    { kept: 1, lost: 0 },
  ]);
  expect(compared.bins[60]?.kept).toBe(1);
  const page = renderComparison({
    ...(await measuredComparison()),
    trials: [{ ...compared, faults: [fault('kill', 6, 8)], periods: [toPeriod(fault('kill', 7, 8))] }],
  });
  expect(textOf(page)).toMatch(
    /1 lost of 2 confirmed writes Longest outage 3 s .* no answer 33.3% .* kill of n1 7.0 to 8.0 s/,
  );
  // As in the report, one follower's read proves no loss.
  const unproved = await trialWith({ operations: operations.slice(0, -1) }, 'set');
  expect(summarizeForComparison(system, unproved, null, 6e9).lost).toBeNull();
  const crashed = await trialWith({ verdict: { anomalies: [anomaly(1)] } });
  expect(summarizeForComparison(system, crashed, null, 6e9)).toMatchObject({ answeredWrongly: false, lost: null });
});
