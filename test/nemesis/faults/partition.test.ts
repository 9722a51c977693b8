import { describe, expect, it } from 'vitest';
import {
  listBlockedLinks,
  PARTITION_SHAPES,
  type PartitionShape,
  partition,
} from '../../../nemesis/faults/partition.ts';
import { draws } from '../../../runtime/draw.ts';
import { allLinks } from '../../../world/world.ts';

const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `n${at + 1}`);

/** Nodes that `node` can exchange messages with in both directions, itself included. */
function heard(node: string, nodes: readonly string[], shape: (typeof PARTITION_SHAPES)[number]): string[] {
  const blocked = new Set(listBlockedLinks(shape, nodes).map((link) => `${link.from}>${link.to}`));
  return nodes.filter(
    (other) => other === node || !(blocked.has(`${node}>${other}`) || blocked.has(`${other}>${node}`)),
  );
}

describe('partition shapes', () => {
  it('always block something and never everything, in clusters of 3 to 9', () => {
    for (let count = 3; count <= 9; count++)
      for (const shape of PARTITION_SHAPES) {
        const blocked = listBlockedLinks(shape, names(count)).length;
        if (count > 3 || shape !== 'ring') expect(blocked, `${shape} of ${count}`).toBeGreaterThan(0);
        expect(blocked).toBeLessThan(allLinks(names(count)).length);
      }
  });

  it('are drawn so that they block a link, however small the cluster', () => {
    for (const nodes of [names(2), names(3)])
      for (let which = 0; which < 100; which++) {
        const { shape } = partition.draw(draws(1, 'test'), which, nodes) as { shape: PartitionShape };
        expect(listBlockedLinks(shape, nodes), shape).not.toEqual([]);
      }
  });

  it('a ring lets every node reach a different majority', () => {
    for (const count of [5, 7, 9]) {
      const nodes = names(count);
      const views = nodes.map((node) => heard(node, nodes, 'ring').sort().join());
      for (const node of nodes) expect(heard(node, nodes, 'ring').length).toBeGreaterThan(count / 2);
      expect(new Set(views).size).toBe(count);
    }
  });

  it('a bridge connects two halves that cannot reach each other', () => {
    const nodes = names(5);
    expect(heard('n3', nodes, 'bridge')).toEqual(nodes);
    expect(heard('n1', nodes, 'bridge')).toEqual(['n1', 'n2', 'n3']);
    expect(heard('n5', nodes, 'bridge')).toEqual(['n3', 'n4', 'n5']);
  });

  it('one-way shapes block exactly one direction', () => {
    const nodes = names(4);
    expect(listBlockedLinks('one-way-in', nodes).map((link) => link.to)).toEqual(['n1', 'n1', 'n1']);
    expect(listBlockedLinks('one-way-out', nodes).map((link) => link.from)).toEqual(['n1', 'n1', 'n1']);
  });

  it('a minority has fewer than half the nodes, and the leader is isolated alone or within a minority', () => {
    for (let count = 3; count <= 9; count++) {
      const nodes = names(count);
      expect(heard('n1', nodes, 'minority').length).toBeLessThan(count / 2);
      expect(heard('n1', nodes, 'leader')).toEqual(['n1']);
      expect(heard(`n${count}`, nodes, 'leader-with-minority').length).toBeGreaterThan(count / 2);
    }
  });
});
