import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { copyTrial, writeBundle } from '../../history/bundle/bundle.ts';
import type { IoEvent } from '../../history/io-events.ts';
import { emptyBatch } from '../../history/store/batch.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { readTrialLog } from '../../trial/log/read.ts';
import { writeTrialLog } from '../../trial/log/write.ts';
import { runTrial } from '../../trial/run.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { saveVerdictAndFinish } from '../../trial/stored.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { operation, read, trialWith } from '../reports/records.ts';
import { ordealInProcess } from './in-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-logs-'));
const store = openResultsDatabase(join(folder, 'ordeal-data'), 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true, force: true });
});
const spec = parseSpec({ seed: 5, world: 'simulator', timeMs: 1500, faults: ['partition', 'kill'] });
const { id } = await runTrial(spec, { store });

const logs = (...words: readonly string[]) => ordealInProcess(folder, 'logs', ...words);
async function rowsOf(...flags: readonly string[]) {
  const lines = (await logs(id, ...flags)).out.trimEnd().split('\n');
  return lines
    .map((line) => line.trim().split(/ +/))
    .map(([at, node, kind, ...words]) => ({ at: Number(at), node, kind, words }));
}

it('prints each log line, call, answer and message once, in order of time', async () => {
  const rows = await rowsOf('--messages', '--verbose');
  const countOf = (kind: string): number => rows.filter((row) => row.kind === kind).length;
  const answered = [...store.readOperations(id)].filter(({ completedAt }) => completedAt !== null);
  expect(rows.map(({ at }) => at)).toEqual(rows.map(({ at }) => at).sort((a, b) => a - b));
  expect(countOf('log')).toBe(store.readLogLines(id).length);
  expect(countOf('client')).toBe(store.countOperations(id) + answered.length);
  expect(countOf('message')).toBe(store.readMessages(id).length);
  expect(countOf('fault')).toBeGreaterThan(0);
});

it('filters by node, key, kind, and times that were copied from its output', async () => {
  const all = await rowsOf();
  const from = all[50]!.at;
  const to = all[200]!.at;
  expect(await rowsOf('--from', `${from}`, '--to', `${to}s`)).toEqual(all.filter(({ at }) => at >= from && at <= to));
  for (const flag of ['--on', '--node'])
    expect(await rowsOf(flag, 'n2')).toEqual(all.filter(({ node, kind }) => node === 'n2' || kind === 'fault'));
  expect(await rowsOf('--key', 'k1', '--kind', 'client,fault')).toEqual(
    all.filter(({ kind, words }) => kind === 'fault' || (kind === 'client' && words.includes('k1'))),
  );
});

it('prints the same of a bundle, without making a store, and writes the same to a file', async () => {
  const elsewhere = scratchDirectory();
  const { out } = await logs(id, '--verbose');
  writeBundle(store, id, join(elsewhere, 'a.ordeal'));
  expect(await ordealInProcess(elsewhere, 'logs', 'a.ordeal', '--verbose')).toEqual({ code: 0, out, err: '' });
  expect(readdirSync(elsewhere)).toEqual(['a.ordeal']);
  writeTrialLog(store, id, join(elsewhere, 'new', 'log.txt'));
  expect(readFileSync(join(elsewhere, 'new', 'log.txt'), 'utf8')).toBe(out);
});

it('names an anomaly as the report does', async () => {
  const lost = store.createTrial({ ...store.getTrial(id), seed: 77 });
  const { operations, verdict } = await trialWith({
    operations: [operation(1, 'write', 1), ...store.getTrial(id).nodes.map((node) => read(2, null, node))],
  });
  store.writeOperations(lost, operations);
  saveVerdictAndFinish(store, lost, verdict, operations);
  expect((await logs(lost, '--kind', 'anomaly')).out).toContain('Acknowledged write lost');
});

it('closes its queries if the reader stops early', () => {
  const reader = openResultsDatabase(store.directory, 'read');
  const [piece] = readTrialLog(reader, reader.getTrial(id), { kinds: ['client', 'message'] }).text;
  expect(piece?.length).toBeLessThan(100_000);
  reader.close();
});

it("tells a key's story in an unfinished trial, with escapes as text and a hint for a silent node", async () => {
  const unfinished = store.createTrial({ ...store.getTrial(id), seed: 6 });
  const batch = emptyBatch();
  for (const node of ['n1', 'n2'])
    batch.nodeEvents.push({ ...store.readNodeEvents(id)[0]!, at: 0, node, kind: 'started', detail: { commands: [] } });
  for (const text of ['one', 'k7', 'three', 'four', 'k31', 'k3 \u001b[2J\r\n$& more'])
    batch.logLines.push({ at: 1e9, node: 'n1', level: 'info', text });
  store.writeBatch(unfinished, batch);
  const { out, err } = await logs(unfinished, '--key', 'k3', '--kind', 'log');
  const texts = ['one', 'three', 'k3 \\u001b[2J\\u000d', '$& more'];
  expect(out).toBe(texts.map((text) => `  1.000000  n1  log      ${text}\n`).join(''));
  expect(err).toContain('n2 logged nothing');
});

it('shortens the story of a key, unless --verbose or --json asks for the record', async () => {
  const unfinished = store.createTrial({ ...store.getTrial(id), seed: 7 });
  const batch = emptyBatch();
  const text = '{"level":"warn","msg":"stored","key":"k3"}';
  batch.nodeEvents.push({ ...store.readNodeEvents(id)[0]!, at: 0, node: 'n1', kind: 'started' });
  batch.logLines.push({ at: 1e9, node: 'n1', level: 'info', text });
  store.writeBatch(unfinished, batch);
  const print = async (...flags: string[]) => (await logs(unfinished, '--key', 'k3', ...flags)).out;
  expect(await print()).toBe('  1.000000  n1  log      [warn] stored  key=k3\n');
  expect(await print('--verbose')).toContain(`started\n  1.000000  n1  log      ${text}`);
  expect(await print('--json')).toContain(JSON.stringify(text));
});

describe('I/O events', () => {
  const stack = [{ function: 'main.save', file: '/src/wal.go', line: 7 }];
  const payload = (bytes: string) => ({ offset: 0, length: bytes.length, bytes });
  const place = (number: number, node = 'n1') => ({ number, at: number * 1000, node });
  const request = payload(`{"${btoa('k3')}":"${btoa('7310014')}"}`);
  const lost = { at: 7000, ranges: [[2, 8]] } as const;
  const events: IoEvent[] = [
    { kind: 'send', ...place(1, 'client'), peer: 'n1', connection: 1, ...request },
    {
      kind: 'write',
      ...place(2),
      file: 'a\nb',
      ...payload('\x02k3\x1b[2J\x9b'),
      end: { at: 3000, after: 3 },
      lost,
      stack,
    },
    { kind: 'receive', ...place(3, 'n2'), peer: 'n1', connection: 2, ...payload(`${' '.repeat(2000)}k31=7310015`) },
    { kind: 'sync', ...place(4), file: 'a\nb', end: null, stack },
    { kind: 'kill', ...place(7), isPowerCut: true },
  ];
  function bundleEvents(name: string, recorded: IoEvent[]): string {
    const copy = copyTrial(store, store.getTrial(id), store);
    store.writeIoRecord(copy, { events: recorded, total: 7 });
    writeBundle(store, copy, join(folder, name));
    return copy;
  }
  const withEvents = bundleEvents('events.ordeal', events);

  it('are printed as text, with their stacks and what was left out', async () => {
    const { out, err } = await logs(withEvents, '--kind', 'write,kill', '--stacks');
    expect(out.trimEnd().split('\n')).toEqual([
      String.raw`  0.000002  n1      write    #2 a\nb at 0, 8 bytes, ended at 0.000003 after #3, bytes 2 to 7 lost in the power cut at 0.000007: \x02k3\x1b[2J\x9b`,
      '  0.000002  n1      write    #2     main.save  /src/wal.go:7',
      '  0.000007  n1      kill     #7 by a power cut',
    ]);
    expect(err).toContain('keeps 5 of 7 events, and leaves out #5 to #6');
    expect((await logs(withEvents, '--events', '--text', '7310015')).out).toMatch(/: … +k31=7310015\n/);
    expect((await logs(id, '--kind', 'send')).err).toContain('no recorded events');
  });

  it.each([
    ['--to 1ms', ''],
    ['--events --on client', '1'],
    ['--events --key k3', '1,2,4,7'],
    ['--events --text 7310014', '1'],
    // The bytes "k3" and 1b as a big-endian number.
    [`--events --text ${0x6b331b}`, '2'],
    ['--events --from 0.000003 --to 0.000004', '3,4'],
  ])('are chosen by %s', async (flags, numbers) => {
    const { out } = await logs(withEvents, ...flags.split(' '));
    expect((out.match(/(?<= {2}#)\d+/g) ?? []).join()).toBe(numbers);
  });

  it('come whole out of a bundle as JSON, unless they are invalid', async () => {
    const { out } = await logs('events.ordeal', '--kind', 'send,receive,write,sync,kill', '--json');
    expect(out).not.toContain('\x9b');
    expect(JSON.parse(`[${out.trimEnd().replaceAll('\n', ',')}]`)).toMatchObject(events);
    bundleEvents('invalid.ordeal', events.toReversed());
    expect((await logs('invalid.ordeal')).err).toContain('io_records whose listing is invalid');
  });
});

it.each([
  ['latest --on n9', 'unknown node "n9"'],
  ['latest --kind lines', 'unknown kind "lines"'],
  ['latest --from 2s --to 500ms', '--from is later than --to'],
  ['missing.ordeal', 'there is no such file'],
])('refuses %s', async (words, message) => {
  expect(await logs(...words.split(' '))).toMatchObject({ code: 64, err: expect.stringContaining(message) });
});
