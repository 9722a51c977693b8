import { expect, it } from 'vitest';
import { createNodeFinder } from '../../../../systems/define/client/node-addresses.ts';

const HOSTS: Record<string, string> = { n1: '127.0.0.1', n2: '10.77.0.2', n3: 'balancer', n4: 'balancer' };
const addressOf = (id: string) => `${HOSTS[id]}:81`;
const findNode = createNodeFinder(
  Object.entries(HOSTS).map(([id, host]) => ({ id, host, ports: { main: 80 }, addressOf, sharedAddress: addressOf })),
);

it.each([
  ['http://localhost/k1', 'n1'],
  ['http://10.77.0.2:81/k1', 'n2'],
  ['http://n2/k1', 'n2'],
  ['https://n2/k1', undefined],
  ['http://balancer/k1', undefined],
  ['http://', undefined],
])('%s leads to %s', (url, node) => {
  expect(findNode(url)).toBe(node);
});
