import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { computeFailureId } from '../../../history/reasons/failure-id.ts';
import type { Fingerprint, NightlyRun } from '../../../history/store/nightly-run.ts';
import { buildBisectCommand } from '../../../reports/nightly/commit-range.ts';
import { buildFailureHistories } from '../../../reports/nightly/failure-history.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { fingerprintOfUnexamined } from '../../../series/identity/fingerprint.ts';
import { recallFailures } from '../../../series/nightly/failures/memory.ts';
import type { ItemResult } from '../../../series/nightly/item.ts';
import { planNightlyRun, type Shard } from '../../../series/nightly/plan.ts';
import type { TrialItem } from '../../../series/nightly/plan-item.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { buildFailedItem, buildItem, buildNightlyRun, buildReplays, titled } from './records.ts';

const symptom = (...parts: string[]): Fingerprint => ({
  id: computeFailureId('violation', 'raft', ['linearizability', ...parts]),
  outcome: 'violation',
  ...titled(String(parts[0])),
});
const stale = symptom('stale-read');
const older = symptom('newer-then-older');
const invented = symptom('never-written');
const someSymptoms = fc.shuffledSubarray([stale, older, invented, symptom('double-cas')], { minLength: 1 });

const showing = (...symptoms: Fingerprint[]) =>
  ({
    ...buildItem(),
    outcome: 'violation',
    wallMs: 1,
    fingerprint: symptoms[0] ?? null,
    symptoms,
  }) satisfies ItemResult;

describe('a failure', () => {
  it('is new once and never gone while its replays fail, whatever they show', async () => {
    await fc.assert(
      fc.property(fc.array(someSymptoms, { minLength: 2, maxLength: 4 }), (days) => {
        const nights: NightlyRun[] = [];
        for (const [day, symptoms] of days.entries()) {
          const histories = buildFailureHistories(nights);
          const known = new KnownFailures(histories);
          const first = known.identify(showing(...symptoms), histories[0]?.fingerprint.id);
          const again = days
            .slice(0, day + 1)
            .flat()
            .map((one) => known.identify(showing(one)));
          const tonight = buildNightlyRun(day + 1, [first, ...again].map(buildItem));
          expect(buildNightlyPage(tonight, nights)).toMatchObject({
            failures: [{ recurrence: { seenOn: day } }],
            gone: [],
          });
          nights.push(tonight);
        }
      }),
    );
  });

  it('does not swallow a crash that it never had', () => {
    const crash = { ...symptom('crash'), code: 'node-exited', standsAlone: true };
    const known = new KnownFailures(buildFailureHistories([buildNightlyRun(1, [showing(stale)])]));
    expect(known.identify(showing(stale, crash), stale.id).fingerprint).toEqual(crash);
  });

  it('is not listed as gone on a night that shows its symptom under another id', () => {
    const nights = [
      buildNightlyRun(1, [showing(older)]),
      buildNightlyRun(2, [buildItem()], buildReplays(showing(older))),
    ];
    expect(buildNightlyPage(buildNightlyRun(3, [showing(stale, older)]), nights).gone).toEqual([]);
  });

  it('is gone exactly if the latest replay has said so, and it was not seen since', async () => {
    const days = {
      fails: (day: number) => buildNightlyRun(day, [showing(stale)]),
      missed: (day: number) => buildNightlyRun(day, [buildItem()]),
      tooFewRuns: (day: number) => buildNightlyRun(day, [buildItem()], buildReplays(showing(stale), false)),
      cleared: (day: number) => buildNightlyRun(day, [buildItem()], buildReplays(showing(stale))),
      failsAfterReplay: (day: number) => buildNightlyRun(day, [showing(stale)], buildReplays(showing(stale))),
    };
    const kind = fc.constantFrom(...(Object.keys(days) as (keyof typeof days)[]));
    await fc.assert(
      fc.property(fc.array(kind, { maxLength: 10 }), (kinds) => {
        const nights = [days.fails(1), ...kinds.map((name, at) => days[name](at + 2))];
        const { gone, open } = buildNightlyPage(days.missed(20), nights);
        const isGone = kinds.findLast((name) => name !== 'missed') === 'cleared';
        expect([gone.length, open.length]).toEqual(isGone ? [1, 0] : [0, 1]);
      }),
    );
  });

  it('that is expected hides no other symptom, not even in its replay, and nothing once it has expired', async () => {
    await fc.assert(
      fc.property(someSymptoms, fc.boolean(), fc.boolean(), (symptoms, isReplay, hasExpired) => {
        const entry = { failure: stale.id, reason: 'later', until: '2026-11-30', hasExpired };
        const known = new KnownFailures(buildFailureHistories([buildNightlyRun(1, [showing(stale, older)])]), [entry]);
        const { isExpected = false } = known.identify(showing(...symptoms), isReplay ? stale.id : undefined);
        expect(isExpected).toBe(!hasExpired && symptoms.every((one) => one === stale));
      }),
    );
  });
});

describe('the memory of a night', () => {
  function recall(matrix: string, today = '2026-11-30') {
    const entry = `{ failure: "${stale.id}", reason: later, until: 2026-11-30 }`;
    const text = `matrices: [{ system: etcd, seeds: 1, ${matrix} }]\nexpectedFailures: [${entry}]`;
    const config = parseConfig(text, 'a test');
    const plan = planNightlyRun(config, { date: '2026-11-01', bugs: [] });
    const trial = plan.items.find(({ kind }) => kind === 'trial') as TrialItem;
    return { ...recallFailures(plan, { config, earlier: [], shard: null, code: { commit: null }, today }), trial };
  }

  it('lets an expectation expire after its last day, whatever the date of the plan', () => {
    expect(['2026-11-30', '2026-12-01'].map((day) => recall('', day).expected[0]?.hasExpired)).toEqual([false, true]);
  });

  it('replays nothing with an option or a fault that the configuration has given up', () => {
    const unsafe = 'set: { reads: serializable }';
    const { check, spec } = recall(`faults: [[kill]], ${unsafe}`).trial;
    const today = [`faults: [[kill, pause]], ${unsafe}`, `faults: [[pause]], ${unsafe}`, 'faults: [[kill]]'];
    expect(today.map((matrix) => recall(matrix).isStillTested(buildItem({ check }), spec))).toEqual([
      true,
      false,
      false,
    ]);
  });
});

describe('the commits of a failure', () => {
  const failed = { ...showing(stale), bundle: 'bundles/a.ordeal', again: 'npx ordeal repro bundles/a.ordeal' };
  const commandAfter = (...nights: NightlyRun[]) => {
    const page = buildNightlyPage(buildNightlyRun(9, [failed], { commit: 'ff' }), nights);
    return page.failures.map((failure) => buildBisectCommand(page.run, failure))[0];
  };
  const green = buildNightlyRun(1, [buildItem()], { commit: 'aa' });

  it('skip nights that did not run its check, or that missed it at a commit which failed later', () => {
    const other = buildNightlyRun(2, [buildItem({ id: 'trial/set/none/s1' })], { commit: 'bb' });
    expect(
      commandAfter(
        green,
        other,
        buildNightlyRun(3, [buildItem()], { commit: 'cc' }),
        buildNightlyRun(4, [failed], { commit: 'cc' }),
      ),
    ).toBe(
      'git bisect start cc aa && git checkout -q cc && (npx ordeal repro ordeal-nightly/bundles/a.ordeal --bisect; test $? = 1) && git checkout -q aa && git bisect run npx ordeal repro ordeal-nightly/bundles/a.ordeal --bisect',
    );
  });

  it('begin anew when it comes back', () => {
    const fixed = buildNightlyRun(3, [buildItem()], { commit: 'cc', ...buildReplays(failed) });
    expect(commandAfter(green, buildNightlyRun(2, [failed], { commit: 'bb' }), fixed)).toContain('start ff cc');
  });

  it('give no command for uncommitted code', () => {
    for (const commit of [null, 'aa-dirty']) expect(commandAfter({ ...green, commit })).toBeNull();
  });
});

it('a hunt that met an expected failure still has the gaps of its passes', () => {
  const hunt = buildItem({
    id: 'hunt',
    kind: 'hunt',
    outcome: 'violation',
    isExpected: true,
    gaps: ['no node restarted'],
  });
  expect(buildNightlyPage(buildNightlyRun(1, [hunt]), []).gaps).toMatchObject([{ text: 'no node restarted' }]);
});

it('the open violations of tonight’s systems are replayed on one shard each, those with the fewest clean replays first', () => {
  const config = parseConfig('budget: 10m', 'a test');
  const plan = planNightlyRun(config, { date: '2026-11-03', bugs: [] });
  const others = [buildFailedItem('broken', 'no disk'), buildFailedItem('violation', 'lost', { system: 'etcd' })];
  const earlier = [
    buildNightlyRun(1, [showing(stale), showing(older), showing(invented), ...others]),
    buildNightlyRun(2, [buildItem()], { commit: 'bb', ...buildReplays(showing(invented)) }),
    buildNightlyRun(3, [buildItem()], { commit: 'bb', ...buildReplays(showing(stale), false) }),
  ];
  const openOn = (shard: Shard | null, bugs: string[] = []) =>
    recallFailures({ ...plan, bugs }, { config, earlier, shard, code: { commit: null }, today: plan.date }).open.map(
      ({ fingerprint }) => fingerprint,
    );
  expect(openOn(null)).toEqual([older, stale]);
  expect(openOn({ index: 1, count: 2 })).toEqual([stale]);
  expect(openOn({ index: 2, count: 2 })).toEqual([older]);
  expect(openOn(null, ['no-dedupe'])).toEqual([]);
});

it('a failure that a rerun of an older commit has closed stays open on other code', () => {
  const config = parseConfig('budget: 10m', 'a test');
  const plan = planNightlyRun(config, { date: '2026-11-04', bugs: [] });
  const countOpen = (closedAt: string, commit: string) => {
    const earlier = [
      buildNightlyRun(1, [buildItem()], { commit: 'aa' }),
      buildNightlyRun(2, [showing(stale)], { commit: 'bb' }),
      buildNightlyRun(3, [buildItem()], { commit: closedAt, ...buildReplays(showing(stale)) }),
    ];
    return recallFailures(plan, { config, earlier, shard: null, code: { commit }, today: plan.date }).open.length;
  };
  expect({ later: countOpen('aa', 'dd'), rolledBack: countOpen('aa', 'aa'), fixed: countOpen('cc', 'dd') }).toEqual({
    later: 1,
    rolledBack: 0,
    fixed: 0,
  });
});

it('a failure is not known once it is gone, nor on its first night', () => {
  const known = new KnownFailures(buildFailureHistories([buildNightlyRun(1, [showing(stale)])]));
  known.markGone(stale.id);
  known.identify(showing(invented));
  expect([stale, invented].filter((one) => known.isKnown([one]))).toEqual([]);
});

describe('an expected failure', () => {
  const expected = [{ failure: stale.id, reason: 'known', until: '2099-01-01', hasExpired: false }];
  const recall = (...symptoms: Fingerprint[]) => {
    const first = new KnownFailures().identify(showing(...symptoms));
    return new KnownFailures(buildFailureHistories([buildNightlyRun(1, [first])]), expected);
  };

  it('excuses no trial that was examined only in part, even if its first trial was such a trial', () => {
    const unexamined = fingerprintOfUnexamined({ system: 'raft' });
    const { isExpected, fingerprint } = recall(stale, unexamined).identify(showing(stale, unexamined));
    expect({ isExpected, fingerprint }).toEqual({ isExpected: undefined, fingerprint: unexamined });
  });

  it('excuses the replay of another failure only once that shows nothing else', () => {
    const replay = (...symptoms: Fingerprint[]) => recall(invented).identify(showing(...symptoms), invented.id);
    expect(replay(stale, invented).isExpected).toBeUndefined();
    expect(replay(stale).isExpected).toBe(true);
  });
});
