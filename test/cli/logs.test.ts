import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { writeBundle } from '../../history/bundle/bundle.ts';
import { emptyBatch } from '../../history/store/batch.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { readTrialLog } from '../../trial/log/read.ts';
import { writeTrialLog } from '../../trial/log/write.ts';
import { runTrial } from '../../trial/run.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { ordealInProcess } from './in-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-logs-'));
const store = openResultsDatabase(join(folder, 'ordeal-data'), 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true, force: true });
});
const spec = parseSpec({ seed: 5, world: 'simulator', timeMs: 1500, faults: ['partition', 'kill'] });
const { id } = await runTrial(spec, { store, report: false });

const logs = (...words: readonly string[]) => ordealInProcess(folder, 'logs', ...words);
async function rowsOf(...flags: readonly string[]) {
  const lines = (await logs(id, ...flags)).out.trimEnd().split('\n');
  return lines
    .map((line) => line.trim().split(/ +/))
    .map(([at, node, kind, ...words]) => ({ at: Number(at), node, kind, words }));
}

it('prints each log line, call, answer and message once, in order of time', async () => {
  const rows = await rowsOf('--messages');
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
  const { out } = await logs(id);
  writeBundle(store, id, join(elsewhere, 'a.ordeal'));
  expect(await ordealInProcess(elsewhere, 'logs', 'a.ordeal')).toEqual({ code: 0, out, err: '' });
  expect(readdirSync(elsewhere)).toEqual(['a.ordeal']);
  writeTrialLog(store, id, join(elsewhere, 'new', 'log.txt'));
  expect(readFileSync(join(elsewhere, 'new', 'log.txt'), 'utf8')).toBe(out);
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

it.each([
  ['latest --on n9', 'unknown node "n9"'],
  ['latest --kind lines', 'unknown kind "lines"'],
  ['latest --from 2s --to 500ms', '--from is later than --to'],
  ['missing.ordeal', 'there is no such file'],
])('refuses %s', async (words, message) => {
  expect(await logs(...words.split(' '))).toMatchObject({ code: 64, err: expect.stringContaining(message) });
});
