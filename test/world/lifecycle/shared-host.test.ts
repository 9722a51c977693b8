import { expect, it } from 'vitest';
import { adviseOwnHosts } from '../../../world/lifecycle/shared-host.ts';

const at = (...hosts: string[]) => ({
  relayPort: 0,
  nodes: Object.fromEntries(hosts.map((host, index) => [`n${index + 1}`, { host, own: {}, shared: {}, from: {} }])),
});

it.each([
  ['listen tcp :7000: bind: address already in use', 'the same port'],
  ['Error: listen EADDRINUSE: 127.0.0.1:7000', 'the same port'],
  ['socket.gaierror: [Errno -3] Temporary failure in name resolution', 'by name'],
  ['dial tcp: lookup n1 on 127.0.0.53:53: server misbehaving', 'by name'],
  ['java.net.UnknownHostException: n1', 'by name'],
  ['could not translate host name "n1" to address', 'by name'],
])('after "%s", only nodes that share a host are told to get their own', (line, condition) => {
  expect(adviseOwnHosts(at('127.0.0.1', '127.0.0.1'), [line])).toMatch(new RegExp(`${condition}.*network: namespaces`));
  expect(adviseOwnHosts(at('10.0.0.1', '10.0.0.2'), [line]) ?? '').not.toContain('namespaces');
  expect(adviseOwnHosts(at('127.0.0.1'), [line])).toBeUndefined();
});

it('tells nodes with hosts of their own which names exist', () => {
  expect(adviseOwnHosts(at('10.0.0.1', '10.0.0.2'), ['lookup store1: no such host'])).toContain('hosts are n1, n2');
});

it('gives no advice about hosts after another error', () => {
  expect(adviseOwnHosts(at('127.0.0.1', '127.0.0.1'), ['Error: Could not resolve "./store.js"'])).toBeUndefined();
});
