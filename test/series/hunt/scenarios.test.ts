import { expect, test } from 'vitest';
import { FAULTS } from '../../../nemesis/registry.ts';
import { drawScenario } from '../../../series/hunt/scenarios/draw-scenario.ts';

const MS = 1_000_000;

test('swarm clients wait long enough for a write that queues at both disks', () => {
  const names = [...FAULTS.keys()];
  for (let seed = 1; seed <= 3000; seed++) {
    const { attemptTimeoutMs, network, disk } = drawScenario(seed, names);
    const commitMs = (4 * disk.syncNs.max + 2 * network.latencyNs.max) / MS;
    expect(attemptTimeoutMs, `seed ${seed}`).toBeGreaterThanOrEqual(commitMs);
  }
});
