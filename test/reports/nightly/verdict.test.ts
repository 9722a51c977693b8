import { describe, expect, it } from 'vitest';
import { createGap, encodeGaps, expecting, rankGaps, textsOf } from '../../../history/gaps/gap.ts';
import { type NightlyRun, NOTHING_MEASURED } from '../../../history/store/nightly-run.ts';
import { upgradeNight } from '../../../history/upgrade/night.ts';
import { formatAnnotations } from '../../../reports/nightly/annotations.ts';
import { buildBisectCommand } from '../../../reports/nightly/commit-range.ts';
import { describeUnusedExpectations } from '../../../reports/nightly/expected.ts';
import { buildFailureHistories, isComplete, rankExamples } from '../../../reports/nightly/failure-history.ts';
import { listNightlyGaps } from '../../../reports/nightly/gaps.ts';
import { renderIndex } from '../../../reports/nightly/index-page.ts';
import { renderJUnit } from '../../../reports/nightly/junit.ts';
import { nightlyOutcomeOf } from '../../../reports/nightly/outcome.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { describeNightlyRun } from '../../../reports/nightly/sentence.ts';
import { renderSparkline } from '../../../reports/nightly/sparkline.ts';
import { renderSummary } from '../../../reports/nightly/summary.ts';
import { isSameCheck, outcomeOfSystem, systemsOf } from '../../../reports/nightly/systems.ts';
import { computeTrendPoint, groupFailures, toStripCell } from '../../../reports/nightly/trends.ts';
import { listFaultsBeforeFailure } from '../../../series/nightly/trial-result.ts';
import { buildFailedItem, buildItem, buildNightlyRun, buildReplays } from '../../series/nightly/records.ts';
import { fault, textOf, trialWith } from '../records.ts';

const describeNightlyGaps = (...args: Parameters<typeof listNightlyGaps>) =>
  listNightlyGaps(...args).map(({ text }) => text);

const stale = buildFailedItem('violation', 'stale read', {
  id: 'trial/stale',
  again: 'npx ordeal repro b.zip',
  bundle: 'b.zip',
  report: 'stale.html',
});
const excused = buildFailedItem('violation', 'lost write', { id: 'trial/excused', isExpected: true });
const undecided = buildFailedItem('unknown', 'out of time', { id: 'trial/undecided' });
const broken = buildFailedItem('broken', 'no program', { id: 'trial/broken' });
const canary = buildItem({ id: 'canary/bug', kind: 'canary', wallMs: 1500, shard: 2 });
const skipped = buildItem({
  id: 'trial/skipped',
  state: 'not-run',
  outcome: null,
  sentence: 'not run: no time',
  wallMs: null,
});
const mixed = buildNightlyRun(9, [canary, buildItem(), excused, undecided, broken, stale, skipped]);

it.each([
  ['ended', {}, true],
  ['was interrupted', { interrupted: true }, false],
  ['was killed', { endedAt: null }, false],
  ['has a killed shard', { items: [skipped, { ...broken, id: 'shard/2', shard: 2 }] }, false],
])('only a night that ended advises a larger budget for what did not run: it %s', (_, change, isAdvised) => {
  const summary = renderSummary(buildNightlyPage(buildNightlyRun(9, [buildItem(), skipped], change), []));
  expect(summary).toContain('trial/skipped (not run)');
  expect(summary.includes('Raise --budget')).toBe(isAdvised);
});

it('a doubt about a fault stands beside the verdict, before what was not tried', () => {
  const doubt = createGap('bypass-unseen', ['n1']);
  const untried = [createGap('no-hunt'), expecting('faults', ['kill']), expecting('items', ['a trial'])];
  expect(rankGaps([...untried, doubt]).shown[0]).toEqual(doubt);
});

it.each([0, 1, 2])('a night keeps a doubt about a fault that only its item %i has', (doubtful) => {
  const doubt = createGap('bypass-unseen', ['n1']);
  const items = [0, 1, 2].map((index) => {
    const codedGaps = index === doubtful ? [doubt, expecting('faults', ['kill'])] : [];
    return buildItem({ id: `trial/${index}`, gaps: textsOf(codedGaps), codedGaps });
  });
  const gaps = listNightlyGaps(buildNightlyRun(9, items));
  expect(gaps).toContainEqual(doubt);
  expect(gaps.map(({ code }) => code)).not.toContain('faults');
});

describe('a night with mixed outcomes', () => {
  it('gives each JUnit suite its own counts and time, and skips an expected violation', () => {
    const xml = renderJUnit(mixed);
    expect(xml).toMatch(/<testsuites .* tests="7" failures="1" errors="3" time="101.500"/);
    expect(xml.match(/(?<=<testsuite ).*(?= timestamp)/g)).toEqual([
      'name="canaries" tests="1" failures="0" errors="0" time="1.500" skipped="0"',
      'name="trials" tests="6" failures="1" errors="3" time="100.000" skipped="1"',
    ]);
    expect(xml.match(/<testcase /g)).toHaveLength(7);
    expect(xml).toContain('<skipped>expected violation: lost write');
    expect(xml).toContain('canary/bug (shard 2)');
    expect(xml).toContain('again: npx ordeal repro ordeal-nightly/b.zip\nreport: stale.html');
  });

  it('annotates the worst failure first, and only warns of undecided and expected ones', () => {
    const lines = formatAnnotations(buildNightlyPage(mixed, [buildNightlyRun(8, [])])).slice(1);
    expect(lines.map((line) => line.replace(/^::(\w+) .*::trial\/(\w+).*/, '$1 $2'))).toEqual([
      'error stale',
      'error broken',
      'warning undecided',
      'warning excused',
    ]);
  });

  it('counts each item once in its sentence', () => {
    const items = [...mixed.items, buildItem({ kind: 'canary', outcome: 'broken' })];
    expect(describeNightlyRun(buildNightlyRun(9, items))).toContain(
      '1 canary not caught, 1 error, 1 undecided result, 1 of 8 items not run and 1 expected failure.',
    );
  });

  it('tallies each kind of item in the summary', () => {
    const summary = renderSummary(buildNightlyPage(buildNightlyRun(9, [...mixed.items, broken, broken]), []));
    expect(summary).toContain('| canary | 1 | 1 | · | · | · | · | · |\n| trial | 8 | 1 | 2 | 3 | 1 | · | 1 |');
    expect(summary).toContain('| bug (shard 2) | caught |');
    expect(summary).toContain('**Not tested:** ` Left out: trial/skipped (not run)');
  });

  it('lists the worst trials first in the index, and marks only new failures', () => {
    const index = renderIndex(
      buildNightlyPage(buildNightlyRun(9, [buildItem(), broken, stale, skipped]), [buildNightlyRun(8, [stale])]),
    );
    expect(textOf(index)).toMatch(/Trials \(4\).*Violation stale .*Broken broken .*not run skipped .*Pass register/);
    expect(textOf(index)).toContain('trial/skipped: not run: no time');
    expect(textOf(index)).toMatch(/open in trial\/stale.*new in trial\/broken/);
  });
});

it('an interrupted night is incomplete and annotated as an error, even if all passed', () => {
  const interrupted = buildNightlyRun(9, [buildItem()], { interrupted: true });
  expect(isComplete(interrupted)).toBe(false);
  expect(formatAnnotations(buildNightlyPage(interrupted, [buildNightlyRun(8, [])]))).toEqual([
    expect.stringMatching(/^::error.*Interrupted/),
  ]);
});

it('a night passes with an expected violation, or with only a hunt', () => {
  expect(nightlyOutcomeOf(buildNightlyRun(9, [excused]))).toBe('pass');
  expect(nightlyOutcomeOf(buildNightlyRun(9, [buildItem({ kind: 'hunt' })]))).toBe('pass');
});

it('the summary shows five items of a failure and the latest eight nights', () => {
  const earlier = Array.from({ length: 9 }, (_, day) => buildNightlyRun(day + 1, [buildItem()]));
  const summary = renderSummary(buildNightlyPage(buildNightlyRun(10, Array(7).fill(stale)), earlier));
  expect(summary.match(/\* \*\*trial\/stale/g)).toHaveLength(5);
  expect(summary).toContain('* and 2 more');
  expect(summary).toMatch(/\| \| 11-03 .* 11-10 \|/);
  expect(summary).toContain(`| trials | ${'1 | '.repeat(7)}7 |`);
});

it('only a whole, finished night reports an expectation that nothing met', () => {
  const expected = [stale, excused].map(({ fingerprint, id }) => ({
    failure: fingerprint!.id,
    reason: id,
    until: '2027-01-01',
    hasExpired: false,
  }));
  const unused = (change: Partial<NightlyRun>) =>
    describeUnusedExpectations(buildNightlyRun(9, [buildItem(), excused], { expected, ...change }));
  expect(unused({})).toEqual([expect.stringContaining('trial/stale')]);
  expect(unused({ endedAt: null })).toEqual([]);
  expect(unused({ shard: { index: 1, count: 2 } })).toEqual([]);
});

describe('with several systems', () => {
  const etcd = buildItem({ system: 'etcd' });

  it.each([
    { what: 'a violation of another system', other: stale, outcome: 'pass' },
    { what: 'its own violation', other: { ...stale, system: 'etcd' }, outcome: 'violation' },
    { what: 'its expected violation', other: { ...excused, system: 'etcd' }, outcome: 'pass' },
    { what: 'a missed canary', other: buildItem({ kind: 'canary', outcome: 'broken' }), outcome: 'broken' },
    {
      what: 'a missing shard',
      other: buildItem({ id: 'shard/2', system: undefined, outcome: null }),
      outcome: 'unknown',
    },
  ])('$what gives a system the outcome $outcome', ({ other, outcome }) => {
    expect(outcomeOfSystem(buildNightlyRun(9, [etcd, buildItem(), other]), 'etcd')).toBe(outcome);
  });

  it('canaries and regressions do not count as tests of a system', () => {
    expect(systemsOf(buildNightlyRun(9, [canary, buildItem({ kind: 'corpus' }), etcd, etcd]))).toEqual(['etcd']);
  });

  it('a night is compared only with others that share a system', () => {
    const tonight = buildNightlyRun(9, [etcd]);
    const { recentOutcomes, open } = buildNightlyPage(tonight, [
      buildNightlyRun(7, [etcd, buildItem()]),
      buildNightlyRun(8, [stale]),
      tonight,
    ]);
    expect(recentOutcomes.map(({ date }) => date)).toEqual(['2026-11-07', '2026-11-09']);
    expect(open).toEqual([]);
  });

  it('a failure ages only on nights of its system that do not replay it', () => {
    const remembered = (...later: NightlyRun[]) =>
      buildFailureHistories([buildNightlyRun(1, [stale]), buildNightlyRun(2, [buildItem()]), ...later], 1);
    expect(remembered(buildNightlyRun(3, [etcd]))).toHaveLength(1);
    expect(remembered(buildNightlyRun(3, [buildItem()]))).toHaveLength(0);
    expect(
      remembered(buildNightlyRun(3, [buildItem()], buildReplays(stale, false)), buildNightlyRun(4, [buildItem()])),
    ).toHaveLength(1);
  });

  it('each system has its own unused faults, once the night has ended', () => {
    const possibleFaults = { raft: ['kill', 'pause'], etcd: ['kill'] };
    const tonight = buildNightlyRun(9, [buildItem({ tested: ['kill'] }), etcd], { possibleFaults });
    expect(describeNightlyGaps(tonight)).toEqual(['in raft, untested faults: pause', 'in etcd, untested faults: kill']);
    expect(describeNightlyGaps({ ...tonight, endedAt: null })).toEqual([]);
  });

  it('a longer budget is not advised for a fault that was injected without effect', () => {
    const tonight = buildNightlyRun(9, [buildItem({ idleFaults: ['kill'] })], {
      possibleFaults: { raft: ['kill', 'pause'] },
    });
    expect(describeNightlyGaps(tonight)).toEqual(['untested faults: pause']);
  });

  it('a kill is not called unused if the failure ended its trial before the node was back', async () => {
    const faults = [fault('pause', 1, 2, { bit: false }), fault('kill', 3, 4, { endedAt: null, bit: false })];
    const faultsBeforeFailure = listFaultsBeforeFailure(await trialWith({ faults }));
    const possibleFaults = { raft: ['kill', 'pause'] };
    const tonight = buildNightlyRun(9, [{ ...stale, faultsBeforeFailure }], { possibleFaults });
    expect(describeNightlyGaps(tonight)).toEqual(['untested faults: pause']);
  });
});

it('a night has the gaps that all its passes share, whatever their figures', () => {
  const items = [
    buildItem(encodeGaps([expecting('nodes', ['n1', 'n2']), createGap('light-load', 3, 10), createGap('no-overlap')])),
    buildItem(encodeGaps([expecting('nodes', ['n2']), createGap('light-load', 1200, 5000)])),
    buildItem({ kind: 'corpus', gaps: [] }),
    { ...stale, gaps: [] },
  ];
  expect(describeNightlyGaps(buildNightlyRun(9, items, { noHunt: 'off' }))).toEqual([
    'no hunt ran',
    expect.stringMatching(/^no client was served through n2 while/),
    'the load was light, with 3 of 10 planned operations sent',
  ]);
});

it('the gaps of a stored night show, whatever their codes', () => {
  const codedGaps = [{ code: 'no-restart', text: 'no node restarted', remedy: 'add the fault kill' }];
  const item = { ...buildItem({ gaps: ['no node restarted', 'without a code'], codedGaps }), uncalledMethods: ['cas'] };
  expect(describeNightlyGaps(upgradeNight(buildNightlyRun(9, [item, item])) as NightlyRun)).toEqual([
    'no node restarted',
    'without a code',
    'untested methods: cas',
  ]);
});

describe('an earlier failure', () => {
  it('is not taken from a later night', () => {
    expect(groupFailures(buildNightlyRun(8, [stale]), [buildNightlyRun(9, [stale])])[0]?.recurrence.seenOn).toBe(0);
  });

  it('prefers an example that has recurred, and needs its trial', () => {
    for (const recurred of [
      buildItem({ kind: 'replay' }),
      buildItem({ kind: 'corpus' }),
      buildItem({ original: 'a.html' }),
    ])
      expect(rankExamples([buildItem({ trial: null }), stale, recurred])).toEqual([recurred, stale]);
    const shrunk = buildItem({ ...stale, original: 'original.html' });
    const script = { ...shrunk, finding: { headline: 'A read was stale.', steps: ['1. start'] } };
    expect(rankExamples([shrunk, script])).toEqual([script, shrunk]);
  });

  it('belongs to a check, whatever the seed', () => {
    expect(isSameCheck(buildItem({ id: 'a/s1' }), buildItem({ id: 'a/s22', check: 'x' }))).toBe(true);
    expect(isSameCheck(buildItem({ check: 'x' }), buildItem({ check: 'y' }))).toBe(false);
  });

  it('is bisected from the last clean commit', () => {
    const tonight = buildNightlyRun(9, [stale], { commit: 'dd' });
    const earlier = [
      buildNightlyRun(6, [buildItem({ id: stale.id })], { commit: 'aa' }),
      buildNightlyRun(7, [buildItem({ id: stale.id })], { commit: 'bb' }),
      buildNightlyRun(8, [{ ...excused, id: stale.id }], { commit: 'cc' }),
    ];
    const command = buildBisectCommand(groupFailures(tonight, earlier)[0]!);
    expect(command).toBe('npx ordeal repro ordeal-nightly/b.zip --bisect-from bb');
  });
});

describe('trends', () => {
  it('count an unfinished check against the pass rate only after the night', () => {
    expect(computeTrendPoint(buildNightlyRun(9, [buildItem(), skipped]))).toMatchObject({ trials: 1, passRate: 0.5 });
    expect(computeTrendPoint(buildNightlyRun(9, [buildItem(), skipped], { endedAt: null })).passRate).toBe(1);
  });

  it('take medians without the hunt, and count distinct failures', () => {
    const items = [1000, 100, 9, 20, 30].map((p99Ns, at) =>
      buildItem({ kind: at === 0 ? 'hunt' : 'trial', measures: { ...NOTHING_MEASURED, p99Ns } }),
    );
    expect(computeTrendPoint(buildNightlyRun(9, items)).p99Ns).toBe(25);
    expect(toStripCell(buildNightlyRun(9, [buildItem(), stale, stale, broken])).failures).toBe(2);
  });

  it('break their line at a night without a value', () => {
    const points = [1, 2, null, 3].map((value) => ({ night: '', date: '', value }));
    expect(renderSparkline({ name: 'seeds', unit: 'count', points }).markup).toMatch(/d="M[\d. ]+L[\d. ]+M[\d. ]+"/);
  });
});
