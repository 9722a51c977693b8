import { readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { trial } from '../../../../library/trial.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../../../reports/trial/trial-data.ts';
import { quoteForPosixShell } from '../../../../runtime/shell-quoting.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { ordealInProcess } from '../../../cli/in-process.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { addFile, own } from '../../../own-definitions.ts';
import { buildProgramSpec } from '../../../series/hunt/specs.ts';
import { seriesLength } from '../../../series-length.ts';
import { writeRaft } from './mistakes.ts';
import { createTemporaryFolder, writeScript } from './simulation.ts';

const folder = createTemporaryFolder();

async function ordeal(...words: readonly string[]) {
  const { code, out, err } = await ordealInProcess(folder, ...words, '--json', '--quiet');
  if (out === '') throw new Error(err);
  return { code, ...JSON.parse(out) };
}

const hunt = (node: string, ...flags: readonly string[]) =>
  ordeal('hunt', '--node', node, '--workload', 'lin-kv', '--no-shrink', '--threads', '1', ...flags);

/** Simulates the seeds of a hunt, without its probes and its records, until one is a violation. */
async function findInSeeds(mistake: string, faults: string[], firstSeed: number, options = {}) {
  const node = writeRaft('go', folder, mistake);
  await addFile('node', node);
  const target = { system: 'maelstrom', options: { node, ...options }, ...own };
  const plan = { workloads: ['lin-kv'], timeMs: null, sizes: [3], faults, electionMs: 170, leftOut: {} };
  for (let seed = firstSeed; seed < firstSeed + 60; seed++) {
    const { verdict, recording } = await simulateTrial(buildProgramSpec(seed, target, plan), {
      details: false,
    });
    if (verdict.outcome === 'violation')
      return { verdict, sentence: describeTrialVerdict(trialOfHistory('', recording.operations, verdict, {}, [])) };
  }
  throw new Error(`no seed shows the mistake ${mistake}`);
}

describe.skipIf((await lacksPtrace()) || lacks('go'))('a Raft in Go', () => {
  let correct: string;
  beforeAll(() => {
    correct = writeRaft('go', folder);
  });

  it('passes a hunt in both worlds, with all rules and faults aimed at its leader', async () => {
    const seeds = seriesLength({ suite: 3, nightly: 6 });
    const flags = ['--seeds', String(seeds), '--time', '2s', '--nodes', '3', '--set', 'raft-state=true'];
    const passed = await hunt(correct, ...flags);
    expect(passed).toMatchObject({ outcome: 'pass', world: 'simulator', seeds, seedsOnProcesses: 1 });
  });

  it('is caught voting twice, in a report that marks both votes, and in a trial that repeats', async () => {
    const { finds } = await hunt(
      writeRaft('go', folder, 'votes-twice'),
      '--seed',
      '4',
      '--seeds',
      '100',
      '--set',
      'raft=true',
    );
    const [{ sentence, report, trial: name }] = finds;
    expect(sentence).toMatch(/n\d voted twice in term \d+/);
    const [, diagram = ''] =
      / id="messages"(.*?)<\/ol>/s.exec(readFileSync(path.resolve(folder, report), 'utf8')) ?? [];
    expect(diagram.match(/class="is-decisive"/g)?.length).toBe(2);
    const again = await ordealInProcess(folder, 'repro', name);
    expect({ code: again.code, out: again.out }).toEqual({ code: 1, out: expect.stringContaining('event by event') });
  });

  it('is caught answering reads by itself while it is idle and cut off', async () => {
    expect((await findInSeeds('idle-read', ['partition'], 11)).sentence).toMatch(/read/);
  });

  it('runs in the simulator from the library', async () => {
    const asked = {
      workload: 'lin-kv',
      world: 'simulator',
      seed: 1,
      time: '3s',
      nodes: 3,
      rate: 60,
      faults: 'none',
      store: path.join(folder, 'library'),
    } as const;
    const { verdict } = await trial({ node: correct, options: { raft: true }, ...asked });
    expect(verdict.coverage?.leaderChanges).toBe(0);
  });

  it("gets Raft's rules about logs once it shows its state", async () => {
    const { verdict } = await findInSeeds('log-volatile', ['kill'], 2, { 'raft-state': true });
    expect(verdict.anomalies[0]?.facts.invariant).toBe('nothing forgotten');
  });

  it('is hunted on processes alone, with the reason, if the simulator cannot repeat it', async () => {
    const noisy = `#!/bin/sh\nsleep 0.0$(tr -dc 1-9 </proc/sys/kernel/random/uuid | head -c 5)\nexec ${quoteForPosixShell(correct)}\n`;
    const node = writeScript(folder, 'noisy.sh', noisy);
    const { world, unsimulated } = await hunt(node, '--seeds', '1', '--time', '1s', '--faults', 'none', '--nodes', '3');
    expect({ world, unsimulated }).toEqual({
      world: 'processes',
      unsimulated: expect.stringContaining('ran differently'),
    });
  });
});

/** Each node calls itself leader, and keeps its own data. */
const SPLIT = `#!/usr/bin/env node
const values = new Map();
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const send = (to, fields) => console.log(JSON.stringify({ src: dest, dest: to, body: fields }));
  if (body.type === 'append_entries') return;
  if (body.type === 'write') values.set(body.key, body.value);
  const refusal = body.type === 'cas' && { type: 'error', code: 11 };
  send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, value: values.get(body.key) ?? null, ...refusal });
  if (body.type !== 'write') return;
  console.error(dest + ' thinks that it leads');
  send(dest === 'n0' ? 'n1' : 'n0', { type: 'append_entries', term: 16 });
});
`;

describe.each((await lacksPtrace()) ? ['processes'] : ['simulator', 'processes'])(
  'two leaders, in the world "%s"',
  (world) => {
    const node = writeScript(folder, `split-${world}.cjs`, SPLIT);
    const flags = [
      '--node',
      node,
      '--workload',
      'lin-kv',
      '--nodes',
      '2',
      '--faults',
      'none',
      '--time',
      '1s',
      '--rate',
      '60',
      '--keys',
      '1',
      '--clients',
      '6',
      '--seed',
      '1',
    ];

    it('are named beside what clients saw, with their messages and logs', async () => {
      const { sentence, report } = await ordeal('run', ...flags, '--world', world);
      expect(sentence).toMatch(/client \d+.* At .*, two nodes sent AppendEntries for term 16: n\d and n\d\./i);
      const page = readFileSync(path.resolve(folder, report), 'utf8');
      expect(page).toMatch(/class="is-decisive".*append_entries/);
      expect(page).toContain('thinks that it leads');
    });

    it('break a rule with raft=true', async () => {
      const { sentence } = await ordeal('run', ...flags, '--world', world, '--set', 'raft=true');
      expect(sentence).toMatch(/(in one term|Cause|broke too): two nodes sent AppendEntries for term 16/i);
    });
  },
);
