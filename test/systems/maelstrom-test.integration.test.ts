import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ordealIn } from '../cli/command.ts';

const NODE = path.resolve('test/systems/maelstrom-nodes/challenges.mjs');
const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-maelstrom-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function maelstrom(workload: string, flags: string, flaw = 'none') {
  const words =
    `-w ${workload} --node-count 2 --concurrency 3n --time-limit 2 --rate 100 --seed 1 --quiet --json ${flags}`
      .trim()
      .split(' ');
  const store = mkdtempSync(path.join(folder, 'store-'));
  return ordealIn(folder, 'maelstrom', 'test', '--bin', NODE, '--store', store, ...words, '--', workload, flaw);
}

const CUT = '--nemesis partition';
const BUSY = '--concurrency 4n --latency 5 --key-count 1';
const AVAILABLE = `${CUT} --availability total --consistency-models read-committed`;

describe.concurrent('ordeal maelstrom test', () => {
  it('counts the messages of a flood, and measures their latency', async () => {
    const { outcome, figures } = JSON.parse((await maelstrom('broadcast', '--latency 30')).out);
    const { stable, lost, quantilesMs } = figures.stableLatency;
    expect([outcome, figures.availability, lost]).toEqual(['pass', 1, 0]);
    expect(figures.messages).toBeGreaterThanOrEqual(2 * stable);
    expect(stable / figures.operations).toBeLessThan(0.7);
    expect(quantilesMs[1]).toBeGreaterThan(0);
  });

  it('shows the message that a node without retries lost', async () => {
    const { sentence, report, figures } = JSON.parse((await maelstrom('broadcast', CUT, 'no-retries')).out);
    expect(sentence).toMatch(/^Lost element/);
    expect(figures.stableLatency.lost).toBeGreaterThan(0);
    const [, diagram = ''] = /<section id="messages"(.*?)<\/ol>/s.exec(readFileSync(report, 'utf8')) ?? [];
    const [, element] = /asks n\d: <b>\D+(\d+)/.exec(diagram) ?? [];
    expect(diagram).toMatch(new RegExp(`message=${element} .*never arrived \\(the link was cut\\)`));
    expect(diagram).toContain('logs: <code>learned');
  });

  it.each([
    ['g-set', 'none', CUT, /^Pass/],
    ['g-set', 'no-retries', CUT, /^Lost element/],
    ['g-counter', 'none', CUT, /^Pass/],
    ['g-counter', 'ignores-conflicts', BUSY, /^Count too low/],
    ['pn-counter', 'none', '', /^Pass/],
    ['pn-counter', 'ignores-sign', '', /^Count too high/],
    ['echo', 'none', '--node-count 1 --concurrency 1', /^Pass/],
    ['echo', 'none', '--node-count 1 --rate 0 --time-limit 0.2', /^Inconclusive: no operation/],
    ['echo', 'garbles', '--node-count 1', /came back as/],
    ['echo', 'stranger', '--node-count 1', /^Protocol error.*to "n7", which does not exist/],
    ['unique-ids', 'none', AVAILABLE, /^Pass/],
    ['unique-ids', 'refuses', AVAILABLE, /^Too little availability/],
    ['unique-ids', 'request-id', '', /^Id given out twice/],
    ['kafka', 'none', '', /^Pass/],
    ['kafka', 'ignores-conflicts', BUSY, /at offset/],
    ['kafka', 'miscommits', '', /^Offset that nobody committed/],
    ['lin-kv', 'none', CUT, /^Pass/],
    ['lin-kv', 'never-matches', '', /compare-and-set/],
    ['lin-kv', 'says-absent', BUSY, /compare-and-set/],
    ['txn-list-append', 'none', '', /^Pass/],
    ['txn-list-append', 'alone', '', /client \d/],
    ['txn-rw-register', 'none', AVAILABLE, /^Pass/],
    ['txn-rw-register', 'aborts-late', '--consistency-models read-committed', /^Aborted read/],
  ])('judges %s with the flaw: %s %s', async (workload, flaw, flags, expected) => {
    const { code, out } = await maelstrom(workload, flags, flaw);
    expect([JSON.parse(out).sentence, code === 1]).toEqual([expect.stringMatching(expected), flaw !== 'none']);
  });

  it('names a missing interpreter', async () => {
    writeFileSync(path.join(folder, 'node.rb'), '#!/nowhere/ruby\n', { mode: 0o755 });
    const ended = await ordealIn(folder, 'maelstrom', 'test', '--bin', 'node.rb');
    expect(ended).toMatchObject({ code: 64, err: expect.stringContaining('try #!/usr/bin/env ruby') });
  });

  it.each([
    ['--node-count 101', '--node-count: too large'],
    ['--concurrency many', 'such as 2n'],
    ['--availability most', 'a number from 0 to 1'],
  ])('refuses %s', async (flags, message) => {
    expect(await maelstrom('echo', flags)).toMatchObject({ code: 64, err: expect.stringContaining(message) });
  });
});
