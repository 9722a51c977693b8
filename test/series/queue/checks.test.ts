import { deflateRawSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { because } from '../../../history/reasons/reason.ts';
import { acceptHunt, trialsOf } from '../../../series/queue/hunt.ts';
import { differenceOf } from '../../../series/queue/identity.ts';
import { decode, encode } from '../../../series/queue/payload.ts';
import { withoutVerdict } from '../../../series/summary.ts';

it('a result that is damaged or leaves seeds out makes its seeds broken', () => {
  const passes = (...seeds: number[]) =>
    encode(
      'result',
      seeds.map((seed) => withoutVerdict({ seed, world: 'simulator' }, 'pass', because('interrupted'))),
    );
  const outcomes = (result: unknown) =>
    trialsOf({ from: 1, count: 3, world: 'simulator' }, result).map(({ outcome }) => outcome);
  expect(outcomes(passes(1, 2, 3))).toEqual(['pass', 'pass', 'pass']);
  for (const result of [passes(1, 2), passes(1, 2, 3, 4), passes(1, 2, 2), encode('result', {}), 'text', null])
    expect(outcomes(result)).toEqual(['broken', 'broken', 'broken']);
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
  expect(differenceOf(sender, { ...sender, files: {} })).toContain("the worker's project lacks store.js");
});

it('an offer cannot make a worker load a file or run a program', () => {
  const project = { targets: [] };
  const accept = (hunted: object) => () =>
    acceptHunt(
      {
        kind: 'hunt',
        hunted,
        bugs: [],
        scenarios: { kind: 'hosted', world: 'simulator', timeMs: 100 },
        stopAtFind: true,
      },
      project,
    );
  expect(accept({ system: './examples/my-node.js' })).toThrow('may not run code');
  expect(accept({ system: 'maelstrom', options: { node: './node.py' } })).toThrow("the worker's project does not use");
});
