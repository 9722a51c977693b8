/** --fail-fast either ends a trial at its first violation, or there is a sentence that says why it can't. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { whyNoFailFast } from '../../../trial/live/live-judge.ts';
import { gSet } from '../../../workload/g-set.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { addFile, addWorkload, ownSpec } from '../../own-definitions.ts';

await addFile('node', process.execPath);
const options = { node: process.execPath };
const why = (more: object) => whyNoFailFast(ownSpec({ seed: 1, system: 'maelstrom', options, ...more }));

it.each([
  { workload: 'kafka' },
  { workload: 'echo' },
  { workload: 'register' },
  { workload: 'register', model: 'lin-kv' },
])('works with %o', (spec) => expect(why(spec)).toBeNull());

it.each(['g-set', 'broadcast', 'pn-counter'])('has no effect with %s, and says why', (workload) => {
  expect(why({ workload })).toBe(`--fail-fast has no effect with the model ${workload}, which needs the final reads`);
});

it('has no effect with a judge function or on a simulated script, and says why', () => {
  expect(why({ workload: addWorkload('judged', { ...gSet, judge: () => [] }) })).toMatch(/with a judge function/);
  expect(whyNoFailFast(ownSpec({ seed: 1, world: 'simulator', script: [] }))).toMatch(/on a simulated script/);
});

it('ends a trial of a log at a duplicate', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-fail-fast-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const system = fileURLToPath(new URL('../stores/repeating-log.mjs', import.meta.url));
  const flags = '--workload log --faults none --time 1h --seed 1 --fail-fast'.split(' ');
  const { code, out, err } = await ordealInProcess(folder, 'run', '--system', system, ...flags);
  expect({ code, out }, err).toEqual({ code: 1, out: expect.stringMatching(/^VIOLATION +Duplicate message/) });
});
