import { expect, it } from 'vitest';
import { formatResult } from '../../../cli/output/result.ts';
import { createGap, decodeGaps } from '../../../history/gaps/gap.ts';
import { renderRankedGaps } from '../../../reports/gaps.ts';

const gaps = [
  ...decodeGaps(['of an earlier version']),
  createGap('threads-uninterrupted'),
  createGap('no-restart'),
  createGap('no-failover', 'leader'),
  createGap('no-restart'),
  createGap('no-power-loss'),
];

it('a pass shows its three most important gaps, each with what to do', () => {
  expect(formatResult({ headline: 'PASS', gaps }, {}).split('\n')).toEqual([
    'PASS',
    '  gaps    No failover was seen. Test with kill or partition; to require a failover, set majorityServes: true.',
    '          No node restarted. Add the fault kill.',
    '          Unsynced data was not dropped. Add the fault power.',
    '          (2 more with --verbose)',
    '',
  ]);
});

it('--verbose and a fold of the page have the rest', () => {
  expect(formatResult({ headline: 'PASS', gaps }, { verbose: true })).toMatch(/thread.*\n +Of an earlier version\.\n$/);
  expect(renderRankedGaps(gaps)?.markup).toMatch(
    /power\.<\/li><\/ul><details><summary>2 more.*thread.*earlier version/,
  );
});
