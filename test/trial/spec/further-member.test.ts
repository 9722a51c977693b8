import { expect, it } from 'vitest';
import { clientNodesOf, nodesOf, parseSpec } from '../../../trial/spec/spec.ts';

const wiping = { seed: 1, world: 'simulator', nodes: 3, faults: ['wipe'] };

it('every server that starts as a member has clients, also the one that a wipe needs', () => {
  const spec = parseSpec({ ...wiping, system: 'etcd' });
  expect(clientNodesOf(spec)).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(nodesOf(parseSpec(spec))).toEqual(clientNodesOf(spec));
});

it('the built-in cluster keeps its spare node', () => {
  expect(parseSpec({ ...wiping, system: 'raft' })).toMatchObject({ nodes: 3, spares: 1 });
});
