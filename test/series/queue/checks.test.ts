import { deflateRawSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { EMPTY_BATCH } from '../../../series/hunt/task.ts';
import { acceptHunt, batchOf } from '../../../series/queue/hunt.ts';
import { differenceOf } from '../../../series/queue/identity.ts';
import { loadOwnProject } from '../../../series/queue/own-project.ts';
import { decode, encode } from '../../../series/queue/payload.ts';

it('a result that is damaged or leaves seeds out makes its seeds broken', () => {
  const task = { from: 1, count: 8, bugs: [], timeMs: 100, invariants: true, stopAtFind: true };
  const passes = (seeds: number, pass: number) =>
    encode('result', { ...EMPTY_BATCH, seeds, outcomes: { ...EMPTY_BATCH.outcomes, pass } });
  expect(batchOf(task, passes(8, 8)).outcomes).toMatchObject({ pass: 8, broken: 0 });
  for (const result of [passes(7, 7), passes(9, 9), passes(8, 7), encode('result', {}), 'text', null])
    expect(batchOf(task, result).outcomes).toMatchObject({ pass: 0, broken: 8 });
});

it('a job over the size limit is neither sent nor read', () => {
  const large = 'x'.repeat(20_000);
  expect(() => encode('job', large)).toThrow('larger than');
  expect(() => decode('job', deflateRawSync(JSON.stringify(large)).toString('base64'), z.string())).toThrow(
    'larger than',
  );
});

it('a worker says how it differs from the sender', () => {
  const sender = { version: '1.0.0', code: 'a', commit: 'c1', files: { 'store.js': 'x' } };
  expect(differenceOf(sender, { ...sender, commit: null, files: { ...sender.files, more: 'y' } })).toBeNull();
  expect(differenceOf(sender, { ...sender, version: '1.1.0' })).toMatch(/1\.1\.0.*1\.0\.0/);
  expect(differenceOf(sender, { ...sender, code: 'b' })).toContain('another build');
  expect(differenceOf(sender, { ...sender, commit: 'c2' })).toMatch(/c2.*c1/);
});

it('an offer cannot make a worker load a file or run a program', async () => {
  const project = await loadOwnProject({});
  const accept = (hunted: object) => () =>
    acceptHunt({ kind: 'hunt', hunted, bugs: [], timeMs: 100, stopAtFind: true }, project);
  expect(accept({ system: './examples/my-node.js' })).toThrow('may not run code');
  expect(accept({ system: 'maelstrom', options: { node: './node.py' } })).toThrow("the worker's project does not use");
});
