import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { type NightlyPlan, planNightlyRun, selectShard } from '../../../series/nightly/plan.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { namedSystem } from '../../../trial/spec/definitions.ts';
import { listSupportedFaults, listSupportedWorkloads } from '../../../trial/spec/supported.ts';

const config = parseConfig('', 'the defaults');
const plan = (date = '2026-11-21', budget = config.budget, bugs: string[] = []): NightlyPlan =>
  planNightlyRun({ ...config, budget }, { date, bugs });
const ids = ({ items }: NightlyPlan, kind?: string): string[] =>
  items.filter((item) => kind === undefined || item.kind === kind).map(({ id }) => id);

describe('the plan of a night', () => {
  it('is the same for the same date, and different for another date', () => {
    expect(plan()).toEqual(plan());
    const today = plan('2026-11-21');
    const tomorrow = plan('2026-11-22');
    expect(tomorrow.hash).not.toBe(today.hash);
    const seeds = new Set(today.items.map(({ seed }) => seed));
    const shared = tomorrow.items.filter(({ kind, seed }) => kind !== 'corpus' && seeds.has(seed));
    expect(shared).toEqual([]);
  });

  it('begins with the regressions and the canaries, and ends with the hunt', () => {
    const kinds = plan().items.map(({ kind }) => kind);
    expect([...new Set(kinds)]).toEqual(['corpus', 'canary', 'trial', 'hunt']);
    expect(kinds.lastIndexOf('hunt')).toBe(kinds.length - 1);
  });

  it('fills the budget with trials of all cells in turn, and leaves the hunt its share', () => {
    for (const budget of [600_000, 1_800_000, 7_200_000]) {
      const { items } = plan('2026-11-21', budget);
      const planned = items.reduce((sum, { estimateMs }) => sum + estimateMs, 0);
      expect(planned).toBeLessThanOrEqual(budget * 0.4);
      expect(planned).toBeGreaterThan(budget * 0.4 - 30_000);
      const perCell = new Map<string, number>();
      for (const { id, kind } of items)
        if (kind === 'trial') perCell.set(id.replace(/\/s\d+$/, ''), (perCell.get(id.replace(/\/s\d+$/, '')) ?? 0) + 1);
      const counts = [...perCell.values()];
      expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
    }
  });

  it.each([
    ['by default', ''],
    ['in this repository', readFileSync('.github/ordeal.yaml', 'utf8')],
  ])('covers every workload and fault of the cluster %s, and mostly hunts', (_, text) => {
    const { items, unplanned, budgetMs } = planNightlyRun(parseConfig(text, 'the test'), {
      date: '2026-11-21',
      bugs: [],
    });
    const specs = items.flatMap((item) => {
      if (item.kind !== 'hunt') return item.kind === 'trial' ? item.spec : [];
      return Array.from({ length: 200 }, (_, at) =>
        buildSeedSpec(item.seed + at, createHostedHunt(item.hunted, [], 5000)),
      );
    });
    const tested = new Set(specs.flatMap(({ workload, schedule }) => [workload, ...schedule.map(({ kind }) => kind)]));
    const offered = [...listSupportedWorkloads(namedSystem({})), ...listSupportedFaults(namedSystem({}))];
    // That one has the operations of `lock`, and asks less.
    expect(unplanned).toEqual([]);
    expect(offered.filter((name) => !tested.has(name))).toEqual(['lock-or-lease']);
    expect(items.reduce((sum, { estimateMs }) => sum + estimateMs, 0)).toBeLessThan(budgetMs / 2);
  });

  it('keeps room for a trial in a short night, and leaves the hunt of another system three quarters', () => {
    expect(ids(plan('2026-11-21', 120_000), 'trial')).not.toEqual([]);
    const { items } = planNightlyRun(parseConfig('system: etcd', 'the test'), { date: '2026-11-21', bugs: [] });
    expect(items.at(-1)).toMatchObject({ kind: 'hunt', share: 0.75 });
  });

  it('shortens trials before it leaves a combination out, the mildest first', () => {
    const lengthsAt = (budget: string) => {
      const text = `{ budget: ${budget}, corpus: null, canaries: [], hunt: { share: 0 },
        matrices: [{ workloads: [register], faults: [[slow], [kill]] }] }`;
      const { items } = planNightlyRun(parseConfig(text, 'x'), { date: '2026-11-21', bugs: [] });
      return items.map((item) => item.kind === 'trial' && `${item.spec.faults} ${item.spec.timeMs / 1000}`).join(', ');
    };
    expect(['10s', '35s', '50s', '60s'].map(lengthsAt)).toEqual([
      'kill 8',
      'kill 8, slow 8',
      'kill 20, slow 8',
      'kill 20, slow 20',
    ]);
  });

  it('keeps the trials of a smaller budget in a larger one', () => {
    const small = ids(plan('2026-11-21', 600_000), 'trial');
    const large = ids(plan('2026-11-21', 3_600_000), 'trial');
    expect(large).toEqual(expect.arrayContaining(small));
  });

  it('runs each trial and regression in exactly one shard, every canary in all, and hunts different seeds', async () => {
    const whole = plan();
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 40 }), (count) => {
        const shards = Array.from({ length: count }, (_, at) => selectShard(whole, { index: at + 1, count }));
        for (const kind of ['trial', 'corpus'])
          expect(shards.flatMap((shard) => ids(shard, kind)).sort()).toEqual(ids(whole, kind).sort());
        for (const shard of shards) expect(ids(shard, 'canary')).toEqual(ids(whole, 'canary'));
        const trials = shards.map((shard) => ids(shard, 'trial').length);
        expect(Math.max(...trials) - Math.min(...trials)).toBeLessThanOrEqual(1);
        const hunts = shards
          .flatMap(({ items }) => items.filter(({ kind }) => kind === 'hunt'))
          .map(({ seed }) => seed);
        expect(new Set(hunts).size).toBe(count);
      }),
      { numRuns: 12 },
    );
  });

  it('plants bugs in trials and hunt, never in canaries or regressions', () => {
    const { items } = plan('2026-11-21', 600_000, ['no-dedupe']);
    const clean = plan('2026-11-21', 600_000);
    for (const item of items) {
      if (item.kind === 'trial') expect(item.spec.bugs).toEqual(['no-dedupe']);
      else if (item.kind === 'hunt') expect(item.bugs).toEqual(['no-dedupe']);
      else expect(clean.items).toContainEqual(item);
    }
  });

  it('runs a fixed number of trials per cell if the matrix sets seeds, whatever the budget', () => {
    const text = 'corpus: null\ncanaries: []\nmatrices: [{ faults: [[kill], []], seeds: 3 }]\nhunt: { share: 0 }\n';
    const { items } = planNightlyRun({ ...parseConfig(text, 'x'), budget: 1000 }, { date: '2026-11-21', bugs: [] });
    expect(items).toHaveLength(12);
  });

  it('names the combinations that the budget has no room for', () => {
    const text =
      'corpus: null\ncanaries: []\nmatrices: [{ faults: [[kill], [pause]], time: 3s }]\nhunt: { share: 0 }\n';
    const [short, long] = [15_000, 60_000].map((budget) =>
      planNightlyRun({ ...parseConfig(text, 'x'), budget }, { date: '2026-11-21', bugs: [] }),
    );
    expect(short?.items.length).toBe(1);
    expect(short?.unplanned.length).toBe(3);
    expect(long?.unplanned).toEqual([]);
    expect(short?.items[0]?.id).not.toContain(short?.unplanned[0]);
  });

  it('rejects a budget too small for a trial, and duplicate cell names', () => {
    expect(() => plan('2026-11-21', 1000)).toThrow(/no time for a single trial/);
    const twins = parseConfig('matrices: [{ faults: [[kill], [kill]] }]', 'x');
    expect(() => planNightlyRun(twins, { date: '2026-11-21', bugs: [] })).toThrow(
      /twice: give each matrix a unique name/,
    );
  });
});

describe('the hunts of several matrices', () => {
  const weak = { name: 'weak', set: { reads: 'serializable' }, expect: 'sequential', faults: [['pause']], seeds: 1 };
  const strict = { name: 'strict', faults: [['kill']], seeds: 1 };
  const planOf = (matrices: object[]) =>
    planNightlyRun(parseConfig(JSON.stringify({ system: 'etcd', budget: '1h', matrices }), 'a test'), {
      date: '2026-11-21',
      bugs: [],
    });

  it('keep each matrix’s settings with its own faults', () => {
    const hunts = planOf([weak, strict]).items.filter((item) => item.kind === 'hunt');
    expect(
      new Set(
        hunts.map(({ hunted, share }) => ({
          options: hunted.options,
          expect: hunted.expect,
          faults: hunted.faults,
          share,
        })),
      ),
    ).toEqual(
      new Set([
        { options: weak.set, expect: 'sequential', faults: ['pause'], share: 0.375 },
        { faults: ['kill'], share: 0.375 },
      ]),
    );
  });

  it('do not depend on the order of the matrices, nor does the rest of the plan', () => {
    expect(planOf([weak, strict]).hash).toBe(planOf([strict, weak]).hash);
  });
});
