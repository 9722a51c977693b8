import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type NightlyItem, type NightlyRun, nightlyRunSchema } from '../../../history/store/nightly-run.ts';
import { nightlyExitCodeOf, nightlyOutcomeOf } from '../../../reports/nightly/outcome.ts';
import { copyShardFiles, mergeShards, readShards } from '../../../series/nightly/merge.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildFailedItem, buildItem, buildNightlyRun, buildReplays } from './records.ts';

const root = (): string => scratchDirectory();

function shard(
  directory: string,
  index: number,
  items: readonly NightlyItem[],
  change: Partial<NightlyRun> = {},
): string {
  const place = join(directory, `shard-${index}-${Object.keys(change).join('')}`);
  mkdirSync(place);
  const result = { outcome: 'pass', night: buildNightlyRun(20, items, { shard: { index, count: 2 }, ...change }) };
  writeFileSync(join(place, 'result.json'), JSON.stringify(result));
  return place;
}

const mergeFolders = (...directories: readonly string[]): NightlyRun =>
  mergeShards(readShards(directories), (date) => date, '2026-11-21');
const hunt = buildItem({ id: 'hunt', kind: 'hunt' });

describe('merging shards', () => {
  it("joins their items, says which shard ran each, and links to files in the shard's folder", () => {
    const at = root();
    const failed = buildFailedItem('violation', 'stale read', {
      id: 'trial/v',
      report: 'reports/v.html',
      bundle: 'bundles/v.ordeal',
      again: 'npx ordeal repro bundles/v.ordeal',
    });
    const all = mergeFolders(shard(at, 2, [hunt, failed]), shard(at, 1, [buildItem()]));
    expect(all).toMatchObject({ shard: null, date: '2026-11-20', budgetMs: 3_600_000 });
    expect(all.items.map(({ id, shard: which }) => `${id} ${which}`)).toEqual([
      'trial/register/kill/s1 1',
      'trial/v 2',
      'hunt 2',
    ]);
    expect(all.items[1]).toMatchObject({
      report: 'shards/2/reports/v.html',
      bundle: 'shards/2/bundles/v.ordeal',
      again: 'npx ordeal repro shards/2/bundles/v.ordeal',
    });
    expect(nightlyOutcomeOf(all)).toBe('violation');
  });

  it('is broken if a shard is missing, was killed, or was interrupted', () => {
    const at = root();
    const first = shard(at, 1, [buildItem()]);
    for (const second of [
      join(at, 'nothing'),
      shard(at, 2, [hunt], { endedAt: null }),
      shard(at, 2, [hunt], { interrupted: true }),
    ])
      expect(nightlyOutcomeOf(mergeFolders(first, second))).toBe('broken');
    expect(nightlyOutcomeOf(mergeFolders(first, shard(at, 2, [hunt])))).toBe('pass');
  });

  it('rejects mismatched shards and invalid results', () => {
    const at = root();
    const first = shard(at, 1, [buildItem()]);
    const refused = (second: string): string => {
      try {
        readShards([first, second]);
      } catch (error) {
        return (error as Error).message;
      }
      return 'accepted';
    };
    expect(refused(first)).toMatch(/both hold shard 1 of 2/);
    expect(refused(shard(at, 2, [hunt], { plan: 'ba9876543210' }))).toMatch(
      /their plan is 0123456789ab and ba9876543210/,
    );
    expect(refused(shard(at, 2, [hunt], { commit: null }))).toMatch(/their commit/);
    expect(refused(shard(at, 2, [hunt], { shard: null }))).toMatch(/a whole nightly run/);
    expect(() => readShards([join(at, 'nothing')])).toThrow(/no result\.json/);
    expect(() => readShards([first], 3)).toThrow(/--shards says 3, but .* is one of 2/);
  });

  it('is broken if one shard is damaged, but still merges the others', () => {
    const at = root();
    const first = shard(at, 1, [buildItem()]);
    const broken = join(at, 'broken');
    mkdirSync(broken);
    for (const [text, says] of [
      ['{', 'is no JSON'],
      ['{"night": 5}', 'is not the result of a nightly run'],
      [
        JSON.stringify({
          night: buildNightlyRun(20, [buildItem({ report: '../../etc/passwd' })], { shard: { index: 2, count: 2 } }),
        }),
        'report',
      ],
    ] as const) {
      writeFileSync(join(broken, 'result.json'), text);
      const all = mergeFolders(first, broken);
      expect(all.items.map(({ id }) => id)).toEqual(['shard/damaged-1', 'trial/register/kill/s1', 'shard/2']);
      expect(all.items[0]?.sentence).toContain(says);
      expect(nightlyOutcomeOf(all)).toBe('broken');
      expect(nightlyExitCodeOf(all)).toBe(4);
    }
  });

  it('is broken if all shards are missing and their number is known', () => {
    const none = mergeShards(readShards([join(root(), 'nothing')], 2), (date) => date, '2026-11-21');
    expect(nightlyRunSchema.parse(none)).toMatchObject({ date: '2026-11-21', shard: null });
    expect(none.items.map(({ id, outcome }) => `${id} ${outcome}`)).toEqual(['shard/1 broken', 'shard/2 broken']);
    expect(nightlyExitCodeOf(none)).toBe(4);
  });
});

it('a merged night spans its shards, and has the replays and files of all', () => {
  const at = root();
  const first = shard(at, 1, [buildItem()], {
    startedAt: 20,
    endedAt: 30,
    ...buildReplays(buildFailedItem('violation', 'stale')),
  });
  const second = shard(at, 2, [buildItem({ log: 'reports/v/log.txt' })], {
    startedAt: 10,
    endedAt: 40,
    ...buildReplays(buildFailedItem('violation', 'lost')),
  });
  expect(mergeFolders(first, second)).toMatchObject({
    startedAt: 10,
    endedAt: 40,
    host: 'here',
    replays: [{}, {}],
    items: [{}, { log: 'shards/2/reports/v/log.txt' }],
  });
  for (const folder of ['reports', 'bundles']) {
    mkdirSync(join(second, folder));
    writeFileSync(join(second, folder, 'v'), 'href="../index.html"');
  }
  copyShardFiles(readShards([first, second]), at);
  expect(readFileSync(join(at, 'shards/2/reports/v'), 'utf8')).toBe('href="../../../index.html"');
  expect(readdirSync(join(at, 'shards/2/bundles'))).toEqual(['v']);
});

it('merge names each bundle that it cannot read, and keeps its failure', async () => {
  const at = root();
  const first = shard(at, 1, [{ ...buildFailedItem('violation', 'lost'), bundle: 'bundles/damaged.ordeal' }]);
  const second = shard(at, 2, [{ ...buildFailedItem('unknown', 'slow'), bundle: 'bundles/missing.ordeal' }]);
  mkdirSync(join(first, 'bundles'));
  writeFileSync(join(first, 'bundles/damaged.ordeal'), 'text');
  const { code, out } = await ordealInProcess(at, 'merge', first, second, '--out', 'merged');
  expect(code).toBe(1);
  for (const text of [out, readFileSync(join(at, 'merged/junit.xml'), 'utf8')]) {
    expect(text).toMatch(/damaged.ordeal\s+is\s+not/);
    expect(text).toMatch(/missing.ordeal\s+\(ENOENT/);
  }
});
