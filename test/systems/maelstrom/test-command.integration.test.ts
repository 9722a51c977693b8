import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import { runTrial } from '../../../trial/run.ts';
import { loadTrialData, writeReport } from '../../../trial/trial-report.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { buildChallengeSpec } from './nodes/challenge-spec.ts';

const NODE = path.resolve('test/systems/maelstrom/nodes/challenges.mjs');
const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-maelstrom-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function maelstrom(workload: string, flags: string, flaw = 'none') {
  const words =
    `-w ${workload} --node-count 2 --concurrency 3n --time-limit 2 --rate 100 --seed 1 --quiet --json ${flags}`
      .trim()
      .split(' ');
  const store = mkdtempSync(path.join(folder, 'store-'));
  return ordealInProcess(folder, 'maelstrom', 'test', '--bin', NODE, '--store', store, ...words, '--', workload, flaw);
}

describe('ordeal maelstrom test', () => {
  it('counts the messages of a flood, and measures their latency', async () => {
    const { outcome, figures } = JSON.parse((await maelstrom('broadcast', '--latency 30')).out);
    const { stable, lost, quantilesMs } = figures.stableLatency;
    expect({ outcome, availability: figures.availability, lost }).toEqual({
      outcome: 'pass',
      availability: 1,
      lost: 0,
    });
    expect(figures.messages).toBeGreaterThanOrEqual(2 * stable);
    expect(stable / figures.operations).toBeLessThan(0.7);
    expect(quantilesMs[1]).toBeGreaterThan(0);
  });

  it('shows the message that a node without retries did not spread', async () => {
    const spec = await buildChallengeSpec('broadcast', '--nemesis partition --time-limit 2', 'no-retries');
    const store = openResultsDatabase(path.join(folder, 'store'), 'write');
    onTestFinished(() => store.close());
    // The command has no flag for this, and would wait 30 s for the element.
    const { id, verdict } = await runTrial({ ...spec, recoveryMs: 300 }, { store });
    const { reportPath } = writeReport(store, id);
    expect(describeTrialVerdict(loadTrialData(store, id))).toMatch(/^Element did not spread/);
    expect(verdict.figures?.stableLatency?.lost).toBeGreaterThan(0);
    const [, diagram = ''] = / id="messages"(.*?)<\/ol>/s.exec(readFileSync(reportPath ?? '', 'utf8')) ?? [];
    const [, element] = /asks n\d: <b>\D+(\d+)/.exec(diagram) ?? [];
    expect(diagram).toMatch(new RegExp(`message=${element} .*never arrived \\(a fault dropped it\\)`));
    expect(diagram).toContain('logs: <code>learned');
  });

  it('exits with 1 at a violation', async () => {
    const ended = await maelstrom('echo', '--node-count 1', 'stranger');
    expect(ended).toMatchObject({ code: 1, out: expect.stringContaining('Protocol error') });
  });

  it('names a missing interpreter', async () => {
    writeFileSync(path.join(folder, 'node.rb'), '#!/nowhere/ruby\n', { mode: 0o755 });
    const ended = await ordealInProcess(folder, 'maelstrom', 'test', '--bin', 'node.rb');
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
