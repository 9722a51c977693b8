import { join } from 'node:path';
import BetterSqlite from 'better-sqlite3';
import { expect, test } from 'vitest';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { DATABASE_FILE, openResultsDatabase } from '../../../history/store/results-database.ts';
import { buildFailedItem, buildItem, buildNightlyRun } from '../../series/nightly/records.ts';
import { scratchDirectory, UNDO_VERSION_8 } from '../scratch.ts';

test('a night is updated in place, and listed oldest first', () => {
  const log = openNightlyRunLog(scratchDirectory(), 'write');
  const running = buildNightlyRun(3, [buildItem({ state: 'running', outcome: null })], { endedAt: null });
  const ended = buildNightlyRun(3, [buildFailedItem('violation', 'stale read')]);
  for (const each of [running, buildNightlyRun(5, []), buildNightlyRun(4, []), ended]) log.save(each);
  expect(log.list().map(({ id }) => id)).toEqual(['2026-11-03', '2026-11-04', '2026-11-05']);
  expect(log.list(2).map(({ id }) => id)).toEqual(['2026-11-04', '2026-11-05']);
  expect(log.list()[0]).toEqual(ended);
  expect(log.freshId('2026-11-06')).toBe('2026-11-06');
  expect(log.freshId('2026-11-03')).toBe('2026-11-03-2');
  log.close();
});

test('a night with planted bugs is not stored, and is not listed if an earlier version stored it', () => {
  const directory = scratchDirectory();
  const log = openNightlyRunLog(directory, 'write');
  const planted = buildNightlyRun(4, [buildFailedItem('violation', 'stale read')], { bugs: ['no-dedupe'] });
  log.save(buildNightlyRun(3, []));
  log.save(planted);
  expect(log.freshId('2026-11-04')).toBe('2026-11-04');
  const db = new BetterSqlite(join(directory, DATABASE_FILE));
  db.prepare("INSERT INTO nights (id, started_at, record) VALUES ('2026-11-04', ?, ?)").run(
    planted.startedAt,
    JSON.stringify(planted),
  );
  db.close();
  expect(log.list(1).map(({ id }) => id)).toEqual(['2026-11-03']);
  log.close();
});

test('a store of version 1 is read without nights, and upgraded in place when it is written to', () => {
  const directory = scratchDirectory();
  openResultsDatabase(directory, 'write').close();
  const db = new BetterSqlite(join(directory, DATABASE_FILE));
  db.exec(UNDO_VERSION_8);
  db.exec('DROP TABLE nights; DROP TABLE repro_counts; ALTER TABLE trials DROP COLUMN history_digest');
  db.exec('DROP TABLE source_lines; ALTER TABLE trials DROP COLUMN anomaly');
  db.pragma('user_version = 1');
  db.close();

  const reading = openNightlyRunLog(directory, 'read');
  expect(reading.list()).toEqual([]);
  reading.close();
  const writing = openNightlyRunLog(directory, 'write');
  writing.save(buildNightlyRun(3, []));
  expect(writing.list()).toHaveLength(1);
  writing.close();
});

test("a night stored in another version's format is an error, and keeps its name", () => {
  const directory = scratchDirectory();
  const log = openNightlyRunLog(directory, 'write');
  log.save(buildNightlyRun(3, []));
  const db = new BetterSqlite(join(directory, DATABASE_FILE));
  db.prepare("INSERT INTO nights (id, started_at, record) VALUES ('2026-11-04', 5, ?)").run(
    '{"format":"ordeal-night 9","id":"2026-11-04"}',
  );
  db.close();
  expect(() => log.list()).toThrow(/"2026-11-04" .* is invalid at "format"/);
  expect(log.freshId('2026-11-04')).toBe('2026-11-04-2');
  log.close();
});

test('a night with long names and sentences is read back', () => {
  const log = openNightlyRunLog(scratchDirectory(), 'write');
  const run = buildNightlyRun(3, [buildItem({ id: 'x'.repeat(400), sentence: 'x'.repeat(5000) })]);
  log.save(run);
  expect(log.list()).toEqual([run]);
  log.close();
});

test('a list can end with an earlier night', () => {
  const log = openNightlyRunLog(scratchDirectory(), 'write');
  for (const day of [5, 2, 4, 3]) log.save(buildNightlyRun(day, []));
  expect(log.list(2, '2026-11-04').map(({ id }) => id)).toEqual(['2026-11-03', '2026-11-04']);
  log.close();
});

test('a hunt that was stored as a pass has failed if its own shard found a violation', () => {
  const log = openNightlyRunLog(scratchDirectory(), 'write');
  const hunts = [1, 2].map((shard) => buildItem({ id: 'hunt', kind: 'hunt', outcome: 'pass', shard }));
  log.save(buildNightlyRun(3, [...hunts, buildItem({ kind: 'hunt', outcome: 'violation', shard: 2 })]));
  expect(log.list()[0]?.items.map(({ outcome }) => outcome)).toEqual(['pass', 'violation', 'violation']);
  log.close();
});

test('a night whose record is cut off is an error that names it', () => {
  const directory = scratchDirectory();
  using log = openNightlyRunLog(directory, 'write');
  const db = new BetterSqlite(join(directory, DATABASE_FILE));
  db.prepare("INSERT INTO nights (id, started_at, record) VALUES ('2026-11-04', 5, ?)").run('{"format":');
  db.close();
  expect(() => log.list()).toThrow(/"2026-11-04" .* is invalid at "top level"/);
});
