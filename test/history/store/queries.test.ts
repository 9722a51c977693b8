/** What commands and pages look up in a store, and the files that they keep beside it. */

import { mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packBundle, readBundle } from '../../../history/bundle/bundle.ts';
import { verifyBundledDatabase } from '../../../history/bundle/contents.ts';
import type { Operation } from '../../../history/operation.ts';
import { emptyBatch } from '../../../history/store/batch.ts';
import { historyDigest } from '../../../history/store/history-digest.ts';
import { raiseNextSeed, readNextSeed } from '../../../history/store/hunts.ts';
import { copyNodeFiles, nodeFilesOf } from '../../../history/store/node-files.ts';
import { openTemporaryCopy } from '../../../history/store/read-only-copy.ts';
import { readReproCounts, saveReproCount } from '../../../history/store/repro-counts.ts';
import { openConnection, openResultsDatabase } from '../../../history/store/results-database.ts';
import { discardTrials, measureResultsFolder } from '../../../history/store/results-folder.ts';
import type { NewTrial } from '../../../history/store/stored-trial.ts';
import { indexTrials, type TrialFilter, TrialListing } from '../../../history/store/trial-listing.ts';
import { identifyThisProcess, mayBeAlive } from '../../../history/store/writer-identity.ts';
import type { TrialOutcome } from '../../../history/trial-records.ts';
import { operation } from '../formats/text.ts';
import { newTrial } from '../sample.ts';
import { scratchDirectory } from '../scratch.ts';

const COUNT = { at: 1, commit: 'abc', oracle: 'liveness', tries: 5, same: 3, other: 2 };
const OPERATIONS = [
  operation({ index: 0, invokedAt: 1, completedAt: 9, key: 'k' }),
  operation({ index: 1, invokedAt: 2, completedAt: 3, process: 1 }),
  operation({ index: 2, invokedAt: 4, completedAt: null, f: 'write' }),
];
const idsOf = (rows: Iterable<{ id: unknown }>) => [...rows].map(({ id }) => id);
const indexesOf = (operations: Iterable<Operation>) => [...operations].map(({ index }) => index);

function createStore() {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const db = openConnection(store.file, 'write');
  onTestFinished(() => {
    db.close();
    store.close();
  });
  indexTrials(db);
  const add = (fields: Partial<NewTrial> = {}, outcome?: TrialOutcome): string => {
    const id = store.createTrial(newTrial(fields));
    store.writeOperations(id, OPERATIONS);
    if (outcome) {
      store.saveVerdict(id, outcome, {});
      store.finishTrial(id, { durationNs: 9, outcome, traceHash: 'abc', marks: { truncation: 1 } });
    }
    return id;
  };
  return { store, db, add, listing: new TrialListing(db) };
}

test('"latest" skips reruns unless there is nothing else, and ages go by start time', () => {
  const { store, db, add } = createStore();
  const first = add({ startedAt: 9, provenance: { repeatOf: 'x' } });
  expect(store.getTrial('latest').id).toBe(first);
  const older = add({ startedAt: 1 });
  const newer = add({ startedAt: 1 });
  const rerun = add({ startedAt: 5, provenance: { repeatOf: newer } });
  expect(store.getTrial('latest').id).toBe(newer);
  expect(idsOf(store.listTrials(2))).toEqual([rerun, newer]);
  db.exec("UPDATE trials SET writer_host = 'elsewhere', heartbeat_at = 0");
  expect(store.listAges()).toMatchObject([first, rerun, newer, older].map((id) => ({ id, state: 'unfinished' })));
  store.writeBatch(first, emptyBatch());
  expect(store.listTrials().filter(({ state }) => state === 'running')).toMatchObject([{ id: first }]);
});

test('a shrunk trial belongs to an older original, and is folded only if that is listed', () => {
  const { store, listing, add } = createStore();
  const imported = add({ seed: 1, provenance: { shrunkFrom: '2026-11-21-0403-register-s42' } });
  const original = add();
  const shrunk = add({ world: 'processes', provenance: { shrunkFrom: original } });
  const excerpt = add({ provenance: { historyOf: original, shrunkFrom: shrunk } });
  expect(store.getOriginal(imported)).toBeNull();
  expect(store.getOriginal(excerpt)?.id).toBe(original);
  expect(idsOf(store.listShrunk(original))).toEqual([shrunk, excerpt]);
  const line = listing.findTrial(original);
  expect(line && idsOf(listing.listShrunkFrom(line))).toEqual([shrunk, excerpt]);
  expect(idsOf(listing.page({ omitsShrunkCopies: true }, 9).trials)).toEqual([original, imported]);
  expect(idsOf(listing.page({ omitsShrunkCopies: true, world: 'processes' }, 9).trials)).toEqual([shrunk]);
});

test('trials are found and summarised by system, outcome, anomaly, bug, time and job', () => {
  const { store, listing, add } = createStore();
  add({ startedAt: 1, provenance: { job: 'j' } }, 'pass');
  const raft = add({ startedAt: 2, provenance: { job: 'j' } }, 'violation');
  const own = add({ system: './a.ts', provenance: { systemName: 'mine' } }, 'pass');
  const planted = add({ spec: { bugs: ['no-dedupe'] } }, 'violation');
  add({ system: null }, 'pass');
  add();
  store.saveAnomaly(raft, 'Stale read');
  const find = (filter: TrialFilter) => idsOf(listing.page(filter, 9).trials);
  expect(find({ anomaly: 'stale READ' })).toEqual([raft]);
  expect(find({ from: 2, to: 2 })).toEqual([raft]);
  expect(find({ system: 'mine' })).toEqual([own]);
  expect(find({ bug: 'any' })).toEqual([planted]);
  expect(find({ bug: 'dedupe' })).toEqual([]);
  for (const state of ['running', 'finished'] as const)
    expect(listing.page({ state }, find({ state }).length).next).toBeNull();
  expect(idsOf(listing.latestJudged())).toEqual([own, raft]);
  expect(Object.fromEntries(listing.countByOutcome())).toEqual({ pass: 3, violation: 2, none: 1 });
  expect(listing.listSystems()).toContainEqual({ system: './a.ts', systemName: 'mine' });
  expect(listing.resolveSystemName('mine')).toBe('./a.ts');
  expect(listing.nameOfSystem('./a.ts')).toBe('mine');
  for (const since of [0, 2]) expect(listing.findTrialOfJob('j', since)).toBe(raft);
  expect(listing.findTrialOfJob('j', 3)).toBeNull();
  expect(store.listUntitled()).toEqual([planted]);
});

test('judging again drops the old title, and keeps what the run recorded', () => {
  const { store, add } = createStore();
  const id = add({}, 'violation');
  store.saveAnomaly(id, 'Stale read');
  store.addProvenance(id, { judge: 2 });
  store.saveVerdict(id, 'pass', {});
  store.finishTrial(id, { durationNs: 9, outcome: 'pass' });
  expect(store.getTrial(id)).toMatchObject({
    anomaly: null,
    traceHash: 'abc',
    marks: { truncation: 1 },
    provenance: { version: '0.1.0', judge: 2 },
  });
});

test('records are filtered, paged and ordered by time, with inclusive bounds', () => {
  const { store, listing, add } = createStore();
  add();
  const id = add();
  for (const [index, part] of [
    [0, { key: 'k' }],
    [1, { process: 1 }],
    [1, { from: 2, to: 2 }],
    [2, { f: 'write' }],
  ] as const)
    expect(listing.operations(id, part, 9, -1)).toMatchObject({ operations: [{ index }], next: null });
  expect(listing.operations(id, { process: 0 }, 9, -1).operations).toHaveLength(2);
  expect(listing.operations(id, {}, 2, -1).next).toBe(1);
  expect(listing.operations(id, {}, 1, 1)).toMatchObject({ operations: [{ index: 2 }], next: null });
  expect(indexesOf(store.readOperations(id, 1))).toEqual([1, 2]);
  for (const [at, arrivedAt] of [8, null, 10].entries()) {
    const message = { id: at, from: 'n1', to: 'n2', type: 'vote', term: 1, sentAt: at + 2, arrivedAt, detail: null };
    store.writeBatch(id, { ...emptyBatch(), messages: [message] });
  }
  const records = store.readInTimeOrder(id, 2, 9);
  expect({
    calls: indexesOf(records.invocations()),
    answers: indexesOf(records.completions()),
    messages: idsOf(records.messages()),
  }).toEqual({ calls: [1, 2], answers: [1, 0], messages: [1, 0] });
});

test('the next seed of a hunt never goes down, and belongs to one target', () => {
  const directory = scratchDirectory();
  expect(readNextSeed(directory, 'a')).toBeNull();
  expect([5, 3, 8].map((seed) => raiseNextSeed(directory, 'a', seed))).toEqual([5, 5, 8]);
  expect({ a: readNextSeed(directory, 'a'), b: readNextSeed(directory, 'b') }).toEqual({ a: 8, b: null });
});

test('a discarded trial leaves no files, and no rows for the next trial to inherit', async () => {
  const { store, db, add } = createStore();
  const kept = add();
  const discarded = add();
  mkdirSync(join(store.directory, 'reports'));
  for (const id of [kept, discarded]) {
    mkdirSync(nodeFilesOf(store.directory, id), { recursive: true });
    writeFileSync(join(nodeFilesOf(store.directory, id), 'log'), 'abc');
    writeFileSync(join(store.directory, 'reports', `${id}.html`), 'ab');
  }
  saveReproCount(store.directory, discarded, COUNT);
  store.writeSourceLines(discarded, [1]);
  store.writeBatch(discarded, { ...emptyBatch(), logLines: [{ at: 1, node: 'n1', level: 'info', text: '' }] });
  expect(await measureResultsFolder(store.directory, [kept])).toMatchObject({ reports: 4, nodes: 3 });
  expect(discardTrials(store, [discarded, 'unknown'])).toEqual([discarded]);
  expect(await measureResultsFolder(store.directory, [])).toMatchObject({ reports: 2, nodes: 3 });
  for (const table of ['repro_counts', 'source_lines', 'log_lines'])
    expect(db.prepare(`SELECT * FROM ${table}`).all()).toEqual([]);
});

test('a bundle carries counts, lines and title but no local paths, and is told from similar trials', () => {
  const { store, add } = createStore();
  const target = createStore();
  for (const fields of [{ seed: 1 }, { startedAt: 1 }, { spec: 1 }]) target.add(fields, 'pass');
  const file = { role: 'system', name: 'a.ts', sha256: 'ff' };
  const id = add({ provenance: { files: [{ ...file, path: '/home/ann/a.ts' }] } }, 'violation');
  const counts = [COUNT, { ...COUNT, at: 2 }];
  for (const count of counts) saveReproCount(store.directory, id, count);
  store.writeSourceLines(id, [1, null, 3 + 2 ** -26]);
  store.saveAnomaly(id, 'Stale read');
  const copy = readBundle({ name: 'bundle', bytes: packBundle(store, id) }, target.store);
  const { anomaly, provenance } = target.store.getTrial(copy);
  expect({ anomaly, provenance }).toEqual({ anomaly: 'Stale read', provenance: { files: [file] } });
  expect(readReproCounts(target.store.directory, copy)).toEqual(counts);
  expect(target.store.readSourceLines(copy)).toEqual([1, null, 3 + 2 ** -26]);
  expect(() => packBundle(store, add())).toThrow('no verdict yet');
});

test.each([
  ["UPDATE trials SET id = 'a/b'", 'whose id'],
  ["UPDATE operations SET value = '{' WHERE position = 2", 'a row of operations that cannot be read'],
  ["UPDATE operations SET invoked_at = 'soon'", 'whose invokedAt'],
  ['INSERT INTO repro_counts VALUES (1, 0, 0, NULL, NULL, 1, 1, 1)', 'repro_counts'],
  ['CREATE VIEW v AS SELECT 1', 'a view'],
  ['CREATE TRIGGER t AFTER DELETE ON trials BEGIN SELECT 1; END', 'a trigger'],
  ['DELETE FROM trials', '0 trials'],
])('a bundled store is refused after %s', (sql, message) => {
  const { store, db, add } = createStore();
  add();
  db.exec(sql);
  expect(() => verifyBundledDatabase(store.file, 'bundle')).toThrow(message);
});

test('the copy of a read-only store includes its write-ahead log', () => {
  const { store, add } = createStore();
  const id = add();
  const copy = openTemporaryCopy(store.file);
  expect(copy.prepare('SELECT id FROM trials').all()).toEqual([{ id }]);
  copy.close();
});

test('the copy of a sparse file has the same bytes', () => {
  const source = scratchDirectory();
  const target = scratchDirectory();
  const log = join(source, 'log');
  writeFileSync(log, 'head');
  truncateSync(log, 300_000);
  writeFileSync(log, 'middle', { flag: 'a' });
  truncateSync(log, 600_000);
  copyNodeFiles(source, target);
  expect(readFileSync(join(target, 'log')).equals(readFileSync(log))).toBe(true);
});

test('a writer that cannot be checked is dead after 30 s of silence, and a reused process id is not the writer', () => {
  const own = identifyThisProcess();
  for (const writer of [
    { ...own, host: 'elsewhere' },
    { ...own, born: null },
  ])
    expect([29_999, 30_000].filter((now) => mayBeAlive(writer, 0, now))).toEqual([29_999]);
  expect(mayBeAlive({ ...own, born: 'earlier' }, 0, 0)).toBe(own.born === null);
  expect(mayBeAlive(own, 0, 60_000)).toBe(own.born !== null);
});

test('the digest covers the start of a long history', () => {
  const digestWith = (process: number) =>
    historyDigest([operation({ process, value: 'x'.repeat(70_000) }), ...OPERATIONS]);
  expect(digestWith(0)).not.toBe(digestWith(1));
});
