/** A node's port shows a pause without any client. */

import { once } from 'node:events';
import net from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { connectAndHalfClose } from '../../../world/processes/supervisor/readiness.ts';
import { createTrialClock } from '../../../world/processes/trial-clock.ts';
import type { HealthCheck } from '../../../world/remote/health-checks.ts';
import { HookWitness } from '../../../world/remote/witness.ts';

afterEach(() => void vi.useRealTimers());

it('a running server reacts to a knock, and is sent no data', async () => {
  const received = vi.fn();
  const server = net.createServer((socket) => socket.on('data', received)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  expect(await connectAndHalfClose('127.0.0.1', (server.address() as net.AddressInfo).port)).toBe('end');
  expect(received).not.toHaveBeenCalled();
  server.close();
});

it.each([
  ['n1', null, { observed: 'n1 is silent', noEffect: null }],
  ['n2', null, { misaimed: true, noEffect: 'pause() was called for n1, but n2 stopped instead' }],
  [null, null, { noEffect: expect.stringContaining('n1 answered on its port while it should have been paused') }],
  ['n1', 'n1', { unverified: true }],
])('a pause of n1 that freezes %s, when %s was silent before', async (hit, silentBefore, effect) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'hrtime'] });
  let frozen = silentBefore;
  const nodes = ['n1', 'n2'];
  const portOf = (node: string): HealthCheck => ({
    node,
    portFor: 'pause',
    failureText: `${node} is silent`,
    run: () => new Promise((resolve) => frozen !== node && resolve(true)),
  });
  const witness = new HookWitness(createTrialClock(process.hrtime()), nodes, nodes.map(portOf));
  const done = vi.fn();
  void witness.watch('pause', 'n1', async () => (frozen = hit));
  await vi.advanceTimersByTimeAsync(2000);
  witness.effectOf('pause', ['n1'], 0, done);
  await vi.advanceTimersByTimeAsync(3000);
  witness.stop();
  expect(done.mock.calls).toMatchObject([[effect]]);
});
