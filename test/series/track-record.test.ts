import { expect, it } from 'vitest';
import type { Hunt } from '../../bench/series/track-record/hunts.ts';
import { ROWS, type Row } from '../../bench/series/track-record/rows.ts';
import { tableLine } from '../../bench/series/track-record/table.ts';

function hunt(outcome: string, seconds: number, ...shapes: string[]): Hunt {
  const finds = shapes.map((shape) => ({ seed: 1, summary: '', shape }));
  return { outcome, seconds, finds, from: 1, seeds: 1, interrupted: false, spoiled: [] };
}

it('the track record counts only the published anomaly as a find, and only a pass for the remedy', () => {
  const line = tableLine(ROWS.find(({ name }) => name === 'postgres-skew') as Row, {
    flawed: [hunt('violation', 9, 'write-skew'), hunt('violation', 30, 'crash'), hunt('pass', 120)],
    fixed: [hunt('pass', 120), hunt('vacuous', 120)],
  });
  expect(line).toContain('| 1 of 3; the others: violation (crash), pass | 9 s |');
  expect(line).toContain('| 1 of 2; the others: vacuous |');
});
