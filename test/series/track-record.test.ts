import { expect, it } from 'vitest';
import type { HuntOutput } from '../../bench/series/track-record/hunts.ts';
import { ROWS, type TrackRecordRow } from '../../bench/series/track-record/rows.ts';
import { formatTableRow } from '../../bench/series/track-record/table.ts';

function hunt(outcome: string, seconds: number, ...shapes: string[]): HuntOutput {
  const finds = shapes.map((shape) => ({ seed: 1, summary: '', shape }));
  return { outcome, seconds, finds, from: 1, seeds: 1, interrupted: false, spoiled: [] };
}

it('the track record counts only the published anomaly as a find, and only a pass for the remedy', () => {
  const line = formatTableRow(ROWS.find(({ name }) => name === 'postgres-skew') as TrackRecordRow, {
    flawed: [hunt('violation', 9, 'write-skew'), hunt('violation', 30, 'crash'), hunt('pass', 120)],
    fixed: [hunt('pass', 120), hunt('vacuous', 120)],
  });
  expect(line).toContain('| 1 of 3; the others: violation (crash), pass | 9 s |');
  expect(line).toContain('| 1 of 2; the others: vacuous |');
});
