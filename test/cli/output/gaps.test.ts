import { expect, it } from 'vitest';
import { formatResult } from '../../../cli/output/result.ts';
import { createGap, decodeGaps, expecting } from '../../../history/gaps/gap.ts';
import { renderRankedGaps } from '../../../reports/gaps.ts';

const gaps = [
  ...decodeGaps(['of an earlier version']),
  expecting('worlds', [['processes', 'no thread was interrupted']]),
  expecting('methods', ['cas']),
  createGap('no-failover', true, false),
  expecting('methods', ['cas']),
  expecting('faults', ['kill', ['power', 'unsynced data was not dropped']]),
];

it('a pass shows its three most important gaps, each with what to do', () => {
  expect(formatResult({ headline: 'PASS', gaps }, {}).split('\n')).toEqual([
    'PASS',
    '  gaps    No failover was seen. Test with kill or partition; to require a failover, set majorityServes: true.',
    '          Untested faults: kill, power (unsynced data was not dropped). Add them to the faults, or test longer.',
    '          Untested methods: cas. Test longer, or choose a --workload that calls them.',
    '          (2 more with --verbose)',
    '',
  ]);
});

it('the remedy for an untested method fits its reason', () => {
  const methods = expecting('methods', [
    ['delete', 'deletes are off'],
    ['cas', 'the client lacks it'],
  ]);
  expect(formatResult({ headline: 'PASS', gaps: [methods] }, {})).toContain(
    'To test deletes, run `ordeal hunt` without --no-deletes; add the missing methods to the client, if the store has them.',
  );
});

it('--verbose and a fold of the page have the rest', () => {
  expect(formatResult({ headline: 'PASS', gaps }, { verbose: true })).toMatch(/thread.*\n +Of an earlier version\.\n$/);
  expect(renderRankedGaps(gaps)?.markup).toMatch(
    /that calls them\.<\/li><\/ul><details><summary>2 more.*thread.*earlier version/,
  );
});
