/** What a trial makes of servers that use UDP. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { indexEvents } from '../../../../diagnosis/io/event-index.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { lacksPtrace } from '../../../needs.ts';
import { createTemporaryFolder } from '../../maelstrom/simulator/simulation.ts';
import { buildSpec, formatSystemFile, writeProject } from './projects.ts';

const folder = createTemporaryFolder();

/** Clients use only the first node. Each node sends one datagram to the outside, and many to its peer. */
const GOSSIP = `
  const [port, peer, outside] = process.argv.slice(2).map((address) => Number(address.split(':').at(-1)));
  const socket = require('node:dgram').createSocket('udp4').bind(port, '127.0.0.1');
  socket.send('metric', outside, '127.0.0.1');
  setInterval(() => socket.send('alive at ' + Date.now(), peer, '127.0.0.1'), 40);
  require('./store.cjs');`;

it.skipIf(await lacksPtrace())('datagrams prove faults, are recorded, and stay inside the trial', async () => {
  const real = createSocket('udp4').bind(0, '127.0.0.1').unref();
  const firstMessage = once(real, 'message');
  await once(real, 'listening');
  const outside = real.address().port;
  const system = formatSystemFile(`nodes: 2,
    command: ({ id, port, sharedAddress }) =>
      ['node', './gossip.cjs', port, sharedAddress(id === 'n1' ? 'n2' : 'n1'), ${outside}],
    client: ({ urls }) => sound.client({ url: Object.values(urls)[0] })`);
  const file = writeProject(folder, { 'system.mjs': system, 'gossip.cjs': GOSSIP });
  const kinds = ['lossy', 'partition', 'slow'];
  const { verdict, faults, io } = await simulateTrial(
    await buildSpec(file, { faults: kinds, timeMs: 6000, ratePerSecond: 15 }),
  );
  real.send('the first', outside, '127.0.0.1');
  expect(String((await firstMessage)[0])).toBe('the first');
  real.close();

  expect(verdict).toMatchObject({ outcome: 'pass', reasons: [] });
  expect(new Set(faults.filter(({ tookEffect }) => tookEffect).map(({ kind }) => kind))).toEqual(new Set(kinds));
  expect(verdict.coverage?.allowedGaps).toEqual([
    expect.stringContaining(`dropped 2 datagrams to 127.0.0.1:${outside})`),
  ]);
  const { sends, receives } = indexEvents(io ?? { events: [], total: 0 });
  const datagrams = sends.filter(({ datagramTo }) => datagramTo !== undefined);
  const arrived = datagrams.filter((send) => receives.has(send));
  expect(datagrams.length).toBe(verdict.coverage?.datagrams?.betweenNodes);
  expect(arrived.length).toBeGreaterThan(0);
  expect(arrived.length).toBeLessThan(datagrams.length);
  for (const send of arrived) expect(receives.get(send)).toMatchObject({ peer: send.node, bytes: send.bytes });
});

it('blames "nodes: 1" in the file for the lack of links', async () => {
  const file = writeProject(folder, { 'system.mjs': formatSystemFile('nodes: 1') });
  await expect(buildSpec(file, { faults: ['lossy'], nodes: 3 })).rejects.toThrow('change "nodes" in its file');
});
