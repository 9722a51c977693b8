import { expect, it } from 'vitest';
import { findBusiestNode, findOnlyWriter } from '../../../nemesis/targets/leader-guess.ts';
import { allLinks, type LinkCounts } from '../../../world/world.ts';

const NODES = ['n1', 'n2', 'n3'];

const traffic = (deliveredOn: (ends: string) => number): LinkCounts[] =>
  allLinks(NODES).map((link) => {
    const delivered = deliveredOn([link.from, link.to].sort().join('-'));
    return { ...link, sent: delivered, delivered, dropped: 0, delayed: 0, duplicated: 0, reordered: 0 };
  });
const around = (node: string): LinkCounts[] => traffic((ends) => (ends.includes(node) ? 100 : 2));

it('the node that takes part in nearly all recent traffic is taken for the leader', () => {
  expect(findBusiestNode(NODES, [], around('n2'))).toBe('n2');
  const later = traffic((ends) => ({ 'n1-n2': 100, 'n1-n3': 12, 'n2-n3': 110 })[ends] ?? 0);
  expect(findBusiestNode(NODES, around('n2'), later)).toBe('n3');
});

it.each([
  ['equal nodes', () => 50],
  ['silent nodes', () => 0],
  ['two nodes that talk only to each other', (ends: string) => (ends === 'n1-n2' ? 50 : 0)],
])('no leader is guessed among %s', (_what, deliveredOn) => {
  expect(findBusiestNode(NODES, [], traffic(deliveredOn))).toBeNull();
});

it.each([
  [{}, null],
  [{ n2: 5e9 }, 'n2'],
  [{ n2: 5e9, n3: 9e9 }, 'n3'],
  [{ n2: 8.9e9, n3: 9e9 }, null],
])('after writes at %j, the only writer is %s', (changedAt, writer) => {
  expect(findOnlyWriter(new Map(Object.entries(changedAt)))).toBe(writer);
});
