import { expect, it } from 'vitest';
import {
  type Attempt,
  huntUntilFound,
  isReproduced,
  showsFinding,
} from '../../bench/series/track-record/findings/reproduce.ts';
import type { FindingHunt } from '../../bench/series/track-record/findings/row.ts';
import { FINDINGS } from '../../bench/series/track-record/findings/rows.ts';
import type { HuntOutput } from '../../bench/series/track-record/hunts.ts';
import { ROWS, type TrackRecordRow } from '../../bench/series/track-record/rows.ts';
import { formatTableRow } from '../../bench/series/track-record/table.ts';
import { listScenariosOf } from '../../series/hunt/scenarios/table.ts';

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

const BAD_HEADER: FindingHunt = { scenario: 'crashes', anomalies: ['crash'], message: /bad header/ };

it("a finding's hunt counts only its kind of anomaly, and a crash only with its message", () => {
  expect(showsFinding(BAD_HEADER, { seed: 1, shape: 'crash', summary: 'bad header' })).toBe(true);
  expect(showsFinding(BAD_HEADER, { seed: 1, shape: 'crash', summary: 'not locked' })).toBe(false);
  expect(showsFinding(BAD_HEADER, { seed: 1, shape: 'stale-read', summary: 'bad header' })).toBe(false);
});

it("a finding's hunt goes on after another bug, from the next seed and with the rest of its budget", () => {
  const outputs = [hunt('violation', 10, 'stale-read'), hunt('violation', 20, 'crash')];
  const commands: string[] = [];
  const attempt = huntUntilFound(BAD_HEADER, 60, (flags) => outputs[commands.push(flags.join(' ')) - 1] as HuntOutput);
  expect(commands).toEqual(['--scenario crashes --budget 60s', '--scenario crashes --seed 2 --budget 50s']);
  expect(attempt).toEqual({ outcome: 'reproduced', text: '2 seeds, 30 s' });
});

it("a finding's hunt fails if it finds nothing, or only other bugs within its budget", () => {
  expect(huntUntilFound(BAD_HEADER, 60, () => hunt('broken', 5))).toEqual({
    outcome: 'failed',
    text: 'not found: broken after 1 seed, 5 s',
  });
  expect(huntUntilFound(BAD_HEADER, 60, () => hunt('violation', 20, 'stale-read'))).toEqual({
    outcome: 'failed',
    text: 'not found: other violations (stale-read) after 3 seeds, 60 s',
  });
});

it("each finding's hunt names a scenario of simulated servers", () => {
  const names = listScenariosOf('servers').map(({ name }) => name);
  const unknown = FINDINGS.filter(({ hunt }) => hunt !== undefined && !names.includes(hunt.scenario));
  expect(unknown.map(({ name }) => name)).toEqual([]);
});

it('a finding reproduces only if an attempt showed it and none failed', () => {
  const attempt = (outcome: Attempt['outcome']): Attempt => ({ outcome, text: '' });
  expect(isReproduced({ hunt: attempt('reproduced'), byHand: attempt('skipped') })).toBe(true);
  expect(isReproduced({ hunt: attempt('failed'), byHand: attempt('reproduced') })).toBe(false);
  expect(isReproduced({ hunt: attempt('skipped'), byHand: attempt('skipped') })).toBe(false);
});
