import { expect, it } from 'vitest';
import { MS, SECOND } from '../../../../history/time-units.ts';
import { ONE_HOST } from '../../../../world/simulator/servers/network/address-space.ts';
import {
  type Datagram,
  DatagramNetwork,
  type DatagramPlan,
  type UdpSocket,
} from '../../../../world/simulator/servers/network/datagrams.ts';
import { withPort } from '../../../../world/simulator/servers/network/records.ts';
import { CLEAR_LINK } from '../../../../world/world.ts';

it('some duplicates of datagrams arrive at once, and others up to two seconds later', () => {
  const delaysNs: number[] = [];
  const link = { from: 'n1', to: 'n2' };
  const network = new DatagramNetwork({
    seed: 1,
    clock: { now: () => 0, after: (delayNs: number) => delaysNs.push(delayNs) },
    routes: { links: [link], latencies: { latencyNs: { min: MS, max: MS } } },
    addresses: ONE_HOST,
    findAlias: () => undefined,
  } as unknown as DatagramPlan);
  const destination = withPort(0, 7000);
  network.bind({ node: 'n2' } as UdpSocket['program'], 1, destination, 0);
  network.setRule({ ...link, rule: { ...CLEAR_LINK, duplicatePpm: 1_000_000 } });
  for (let number = 0; number < 100; number++)
    network.send(
      { program: { node: 'n1' } } as UdpSocket,
      { number, source: 0, destination, bytes: Buffer.of(1) } as Datagram,
      0,
    );

  expect(delaysNs.filter((delayNs) => delayNs === MS).length).toBeGreaterThan(100);
  expect(Math.max(...delaysNs)).toBeGreaterThan(SECOND);
  expect(Math.max(...delaysNs)).toBeLessThanOrEqual(2 * SECOND + MS);
});
