import { expect, it } from 'vitest';
import { clientNodesOf, nodesOf, parseSpec } from '../../../trial/spec/spec.ts';

const wiping = { seed: 1, world: 'simulator', nodes: 3, faults: ['wipe'] };

it('every server that starts as a member has clients, also the one that a wipe needs', () => {
  const spec = parseSpec({ ...wiping, system: 'etcd' });
  expect(clientNodesOf(spec)).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(nodesOf(parseSpec(spec))).toEqual(clientNodesOf(spec));
});

it.each([{ system: 'raft' }, { system: 'etcd', version: 2 }])('%j keeps its spare node', (fields) => {
  expect(parseSpec({ ...wiping, ...fields })).toMatchObject({ nodes: 3, spares: 1 });
});
