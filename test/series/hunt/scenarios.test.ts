import { expect, test } from 'vitest';
import { FAULTS } from '../../../nemesis/registry.ts';
import { adaptToUserNode } from '../../../series/hunt/hosted/adapt.ts';
import { drawScenario } from './specs.ts';

const MS = 1_000_000;

test('swarm clients wait long enough for a write that queues at both disks', () => {
  const names = [...FAULTS.keys()];
  for (let seed = 1; seed <= 3000; seed++) {
    const { attemptTimeoutMs, network, disk } = drawScenario(seed, names);
    const commitMs = (4 * disk.syncNs.max + 2 * network.latencyNs.max) / MS;
    expect(attemptTimeoutMs, `seed ${seed}`).toBeGreaterThanOrEqual(commitMs);
  }
});

test('a scenario with lease reads keeps its clocks within their bound', () => {
  const scenarios = Array.from({ length: 300 }, (_, seed) => drawScenario(seed, ['clock', 'kill']));
  const leased = scenarios.filter(({ replica }) => replica.reads === 'lease');
  expect(leased).not.toEqual([]);
  for (const { faults, clock, replica } of leased) {
    expect(faults).not.toContain('clock');
    expect(clock.rateMaxPpm).toBeLessThanOrEqual(replica.maxClockDriftPpm);
  }
});

test.each([1, 2])('a user’s system of %i nodes keeps its size, and gets a light load', (size) => {
  for (let seed = 0; seed < 30; seed++) {
    const fitted = adaptToUserNode(drawScenario(seed, [...FAULTS.keys()]), size);
    expect(fitted).toMatchObject({ memberCount: size, spares: 0 });
    expect(fitted.ratePerSecond).toBeLessThanOrEqual(100);
  }
});
