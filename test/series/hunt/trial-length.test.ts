import { expect, it } from 'vitest';
import { estimateMainPhaseMs } from '../../../series/hunt/search/trial-length.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

it('plans time for the final watches of each node, so that they do not make a trial overdue', () => {
  const estimate = (workload: string, nodes: number): number =>
    estimateMainPhaseMs(parseSpec({ system: 'etcd', world: 'processes', seed: 1, workload, nodes, faults: [] }), 2000);
  expect(estimate('register', 5)).toBe(estimate('register', 3));
  expect(estimate('watch', 3)).toBeGreaterThan(estimate('register', 3));
  expect(estimate('watch', 5)).toBeGreaterThan(estimate('watch', 3));
});
