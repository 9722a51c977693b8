import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { type Attempt, isReproduced, showsSymptom } from '../../bench/series/track-record/findings/reproduce.ts';
import { type FindingRow, type FindingSymptom, specFileOf } from '../../bench/series/track-record/findings/row.ts';
import { FINDINGS } from '../../bench/series/track-record/findings/rows.ts';
import type { HuntOutput } from '../../bench/series/track-record/hunts.ts';
import { ROWS, type TrackRecordRow } from '../../bench/series/track-record/rows.ts';
import { formatTableRow } from '../../bench/series/track-record/table.ts';

function hunt(outcome: string, seconds: number, ...shapes: string[]): HuntOutput {
  const finds = shapes.map((shape) => ({ seed: 1, summary: 'bad header', shape }));
  return { outcome, seconds, finds, from: 1, seeds: 1, interrupted: false, spoiled: [], scenarios: {} };
}

it('the track record counts only the published anomaly as a find, and only a pass for the remedy', () => {
  const line = formatTableRow(ROWS.find(({ name }) => name === 'postgres-skew') as TrackRecordRow, {
    flawed: [hunt('violation', 9, 'write-skew'), hunt('violation', 30, 'crash'), hunt('pass', 120)],
    fixed: [hunt('pass', 120), hunt('vacuous', 120)],
  });
  expect(line).toContain('| 1 of 3; the others: violation (crash), pass | 9 s |');
  expect(line).toContain('| 1 of 2; the others: vacuous |');
});

it('a finding counts only with its kind of anomaly, and a crash only with its message', () => {
  const symptom: FindingSymptom = { anomalies: ['crash'], message: /bad header/ };
  expect(showsSymptom(symptom, 'crash', 'bad header')).toBe(true);
  expect(showsSymptom(symptom, 'crash', 'not locked')).toBe(false);
  expect(showsSymptom(symptom, 'stale-read', 'bad header')).toBe(false);
});

it('a finding with a stored spec says how it shows', () => {
  const hasSpec = (row: FindingRow): boolean =>
    existsSync(new URL(`../../bench/stores/${row.store.folder}/${specFileOf(row)}`, import.meta.url));
  expect(FINDINGS.filter((row) => hasSpec(row) && row.symptom === undefined).map(({ name }) => name)).toEqual([]);
});

it('a finding reproduces only if an attempt showed it and none failed', () => {
  const attempt = (outcome: Attempt['outcome']): Attempt => ({ outcome, text: '' });
  expect(isReproduced({ replay: attempt('reproduced'), byHand: attempt('skipped') })).toBe(true);
  expect(isReproduced({ replay: attempt('failed'), byHand: attempt('reproduced') })).toBe(false);
  expect(isReproduced({ replay: attempt('skipped'), byHand: attempt('skipped') })).toBe(false);
});
