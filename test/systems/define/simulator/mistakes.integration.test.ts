/** In the simulator too, a mistake in a system file makes the trial broken, and is told with its real file and line. */

import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { startAgent } from '../../../../systems/define/simulator/agent-process.ts';
import { MESSAGE_MARK } from '../../../../systems/define/simulator/protocol.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { explainEnding } from '../../../../world/simulator/programs/ending.ts';
import type { ClientListener } from '../../../../world/simulator/servers/plan.ts';
import { ServerTimeline } from '../../../../world/simulator/servers/timeline.ts';
import { lacksPtrace } from '../../../needs.ts';
import { addSystem, ownSpec } from '../../../own-definitions.ts';
import { createTemporaryFolder } from '../../maelstrom/simulator/simulation.ts';
import { buildSpec, formatSystemFile, writeProject } from './projects.ts';

const folder = createTemporaryFolder();
const clientWithRead = (code: string): string => `client: () => ({ write() {}, read() { ${code} } })`;

describe.skipIf(await lacksPtrace())('the simulator names', () => {
  it.each([
    ['a command that throws', `command() { throw new Error('no config'); }`, /started: FILE:3:\d+: no config/],
    ['a prepare that hangs', 'prepare: () => never()', /did not end within 60 s \(see FILE:3\)/],
    ['an unknown variable', clientWithRead('return nothing;'), /FILE:3:\d+/],
    ['a stray error', clientWithRead(`Promise.reject(new Error('stray'));`), /^FILE:3:\d+ left a rejected promise/],
    ['an exit', clientWithRead('process.exit(0);'), /process.exit\(0\) at FILE:3:\d+/],
    ['a crash', clientWithRead(`process.kill(process.pid, 'SIGKILL');`), /the process that runs the clients crashed/],
    [
      'a loop that prints',
      clientWithRead(`for (;;) console.log('x'.repeat(1e6));`),
      /^the system file or its client floods/,
    ],
    ['a call that blocks', clientWithRead('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);'), /blocked/],
  ])('%s', async (_, fields, words) => {
    const file = writeProject(folder, { 'system.mjs': formatSystemFile(fields) });
    const { outcome, reasons } = (await simulateTrial(await buildSpec(file))).verdict;
    const messages = reasons.join(' ').replaceAll(path.relative('.', file), 'FILE');
    expect({ outcome, told: messages }).toEqual({ outcome: 'broken', told: expect.stringMatching(words) });
  });
});

// The tracer may need ten seconds to be sure of a real loop.
it('names the last call before a loop', () => {
  const clock = new ServerTimeline();
  const messages: string[] = [];
  const startClient = (_: unknown, { line, ended }: ClientListener): void => {
    line(['', 1000, '["calling",["system.mjs:3"],[]]'].join(MESSAGE_MARK));
    ended(explainEnding('client', 'node', { outcome: 'spins', detail: 0 }, [], folder));
  };
  const world = { clock, startClient, files: { toVirtualPath: String } };
  startAgent(world as never, undefined, 'store', { onOutput() {}, onFailure: ({ text }) => messages.push(text) });
  while (messages.length === 0) clock.runNextEvent();
  expect(messages[0]).toMatch(/without waiting; the last call was to system.mjs:3/);
});

it('refuses a system that has no file', () => {
  const system = addSystem('object', { name: 'object', command: () => ['true'], client: () => ({}) }, '.');
  expect(() => ownSpec({ seed: 1, system, world: 'simulator' })).toThrow(/give the path of its file/);
});
