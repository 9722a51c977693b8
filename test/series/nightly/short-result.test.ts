/** What the terminal, the CI summary and the page show of a nightly run before the reader asks for more. */

import { describe, expect, it } from 'vitest';
import { formatNightlyRun } from '../../../cli/nightly/result.ts';
import { formatReproTotal } from '../../../cli/repro/output.ts';
import { because } from '../../../history/reasons/reason.ts';
import type { NightlyItem } from '../../../history/store/nightly-run.ts';
import { renderIndex } from '../../../reports/nightly/index-page.ts';
import { buildNightlyPage, type NightlyPage } from '../../../reports/nightly/page-data.ts';
import { renderSummary } from '../../../reports/nightly/summary.ts';
import { fingerprintOfReason } from '../../../series/identity/fingerprint.ts';
import { createFind } from '../../../series/investigation/investigate.ts';
import { describeFind } from '../../../series/nightly/find-results.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { buildFailure, expecting, openList } from '../failure/records.ts';
import { buildItem, buildNightlyRun, buildReplays, titled } from './records.ts';

const HEADLINE = 'The write was in the 57 bytes of wal.log that n1 lost.';

function buildViolation(name: string, digit: string, change: Partial<NightlyItem> = {}) {
  const fingerprint = { id: digit.repeat(12), outcome: 'violation', ...titled(name) } as const;
  const fields = { sentence: 'The long story.', finding: { name, headline: HEADLINE }, again: 'npx ordeal repro x' };
  return { ...buildItem({ outcome: 'violation', ...fields, ...change }), fingerprint };
}

const lost = buildViolation('Acknowledged write lost', '1');
const fixed = buildViolation('Duplicate', '2');
const excused = buildViolation('Stale read', '3', { isExpected: true });
const expected = [{ failure: excused.fingerprint.id, reason: 'ticket 12', until: '2027-01-01', hasExpired: false }];
const unplanned = ['6 further replays of corpus/x', ...Array.from({ length: 99 }, (_, n) => `trial/${n}`)];
const qualifiedPass = buildNightlyPage(
  buildNightlyRun(2, [buildItem(), excused], { expected, unplanned, noHunt: 'off', ...buildReplays(fixed) }),
  [buildNightlyRun(1, [fixed])],
);

const inTerminal = (page: NightlyPage): string => formatNightlyRun(page, { out: 'out' });

/** Removes what the folds hide, the innermost first. */
function closeFolds(text: string): string {
  const closed = text.replace(
    /<details[^>]*><summary>((?:(?!<\/summary>).)*)<\/summary>(?:(?!<details).)*?<\/details>/gs,
    '$1',
  );
  return closed === text ? text : closeFolds(closed);
}

describe.each([
  ['terminal', inTerminal],
  ['summary', (page: NightlyPage) => closeFolds(renderSummary(page))],
  ['page', (page: NightlyPage) => closeFolds(/<header.*<\/header>/s.exec(renderIndex(page))?.[0] ?? '')],
])('the %s', (_, show) => {
  it('counts distinct failures, and gives each its name, headline and command', () => {
    const replays = [lost, excused].map((item) => ({ ...item, kind: 'replay' as const }));
    const text = show(buildNightlyPage(buildNightlyRun(1, [...replays, lost, excused], { expected }), []));
    expect(text).toContain(': 1 violation (Acknowledged write lost) and 1 expected failure.');
    expect(text.split(HEADLINE)).toHaveLength(2);
    expect(text).toContain('npx ordeal repro x');
    expect(text).not.toContain('The long story');
  });

  it('hides nothing that qualifies a pass', () => {
    for (const words of ['ticket 12', 'No canary', 'No hunt', '100 items such as'])
      expect(show(qualifiedPass)).toContain(words);
  });

  it('announces a closed failure only in the run that closed it', () => {
    const runs = [
      buildNightlyRun(1, [fixed]),
      buildNightlyRun(2, [buildItem()], { ...buildReplays(fixed), interrupted: true }),
      buildNightlyRun(3, [buildItem()]),
      buildNightlyRun(4, [buildItem()]),
    ];
    const pages = runs.map((run) => buildNightlyPage(run, runs));
    expect(pages.map((page) => /\bfixed(:| {2})/i.test(show(page)))).toEqual([false, true, false, false]);
    expect(pages.at(-1)?.gone).toHaveLength(1);
  });

  it('says once why a regression is broken', () => {
    const sentence = 'flaw could not be checked: no port';
    const reason = because('corpus-regressed', { name: 'flaw', problem: sentence });
    const item = buildItem({ outcome: 'broken', sentence, fingerprint: fingerprintOfReason('broken', reason, 'raft') });
    expect(show(buildNightlyPage(buildNightlyRun(1, [item]), [])).match(/flaw|no port/g)).toEqual(['flaw', 'no port']);
  });
});

it('a pass with every qualification, or a failure, takes at most eight short lines in the terminal', () => {
  for (const page of [qualifiedPass, buildNightlyPage(buildNightlyRun(1, [lost, lost], { unplanned }), [])])
    expect(inTerminal(page)).toMatch(/^(.{1,140}\n){5,8}$/);
  expect(formatNightlyRun(qualifiedPass, { out: 'out', verbose: true })).toContain('no room for trial/98');
});

it('a pass names three of many gaps, and --verbose all', () => {
  const gaps = [...'abcdefgh'].map((name) => `no node reported the state ${name}`);
  const page = buildNightlyPage(buildNightlyRun(1, [buildItem({ gaps })]), []);
  expect(inTerminal(page)).toMatch(/canary.*\n.*state a\.\n.*state b\.\n +\(6 more with --verbose\)/);
  expect(formatNightlyRun(page, { out: 'out', verbose: true })).toContain('the state h');
});

it('a new failure does not borrow the name and headline of an expected one in the same trial', () => {
  const listings = openList().see(
    buildFailure([excused.fingerprint, lost.fingerprint]),
    expecting(excused.fingerprint.id),
  );
  const find = { ...createFind({ spec: parseSpec({ seed: 1 }) }), listings };
  const items = describeFind({ id: 'trial', title: '', again: null }, find).map(buildItem);
  expect(items).toMatchObject([{ id: 'trial', fingerprint: lost.fingerprint }, { isExpected: true }]);
  const text = inTerminal(buildNightlyPage(buildNightlyRun(1, items), []));
  expect(text).toContain('Acknowledged write lost: It occurred beside another failure');
});

it('an expected failure that is still open is not called mistyped', () => {
  const run = buildNightlyRun(2, [buildItem()], { expected, ...buildReplays(excused, false) });
  const text = inTerminal(buildNightlyPage(run, [buildNightlyRun(1, [excused])]));
  expect(text).not.toContain('check its id');
});

it('a full line counts the entries that it leaves out', () => {
  const items = [...'abcdefgh'].map((id) => buildItem({ id, outcome: 'unknown', sentence: 'x'.repeat(60) }));
  expect(inTerminal(buildNightlyPage(buildNightlyRun(1, items), []))).toContain('(+4 not shown)');
});

it('a green run that had no time for the failed check still gives a commit to bisect from', () => {
  const green = buildNightlyRun(1, [buildItem({ id: 'other', check: 'other' })], { commit: 'aaa' });
  const [failure] = buildNightlyPage(buildNightlyRun(2, [lost], { commit: 'bbb' }), [green]).failures;
  expect(failure?.range?.lastPassed?.commit).toBe('aaa');
});

describe('failures that began in the same commits', () => {
  const bundled = (name: string, change: Partial<NightlyItem>) => ({
    bundle: `bundles/${name}.ordeal`,
    again: `npx ordeal repro bundles/${name}.ordeal`,
    ...change,
  });
  const old = buildViolation('Duplicate', '4', bundled('old', { isExact: true }));
  const flaky = buildViolation('Stale read', '5', bundled('flaky', { finding: { headline: 'Stale.' } }));
  const exact = buildViolation('Early timer', '6', bundled('exact', { isExact: true }));
  const commits = ['Batch reads', 'Fix a typo'].map((title, index) => ({ commit: `c${index}`, title }));
  const page = buildNightlyPage(
    buildNightlyRun(3, [old, flaky, exact], {
      commit: 'cc',
      commitLogs: [{ from: 'bb', to: 'cc', count: 2, commits }],
    }),
    [buildNightlyRun(1, [buildItem()], { commit: 'aa' }), buildNightlyRun(2, [old, buildItem()], { commit: 'bb' })],
  );

  it.each([inTerminal, renderSummary, renderIndex])('stand together below them, new and exact first: %#', (show) => {
    const text = show(page).replace(/<[^>]*>/g, '');
    const expectedOrder = [
      'New since bb: 2 failures and 2 commits',
      'Batch reads',
      'Fix a typo',
      'exact.ordeal --bisect-from bb',
      exact.fingerprint.id,
      flaky.fingerprint.id,
      'Since aa: 1 failure and the commits up to bb',
      'old.ordeal --bisect-from aa',
      old.fingerprint.id,
    ];
    expect(text).toMatch(new RegExp(expectedOrder.join('.*'), 's'));
    expect(text.match(/--bisect-from/g)).toHaveLength(2);
  });
});

it('the reruns of a night’s failures end with a total, which has the worst outcome', () => {
  const outcomes = new Map(Object.entries({ a: 'pass', b: 'violation', c: 'vacuous', d: 'violation' } as const));
  expect(formatReproTotal(outcomes).trim()).toBe(
    'VIOLATION  Of 4 failures: 1 gone (a); 2 still failing (b, d); 1 undecided (c).',
  );
});
