/** Workloads make their own evidence. */

import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../history/operation.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { linKv } from '../../../workload/lin-kv.ts';
import { register } from '../../../workload/register.ts';
import { WorkloadRun } from '../../../workload/run.ts';

const MS = 1_000_000;

async function simulate(more: object) {
  const spec = parseSpec({
    seed: 1,
    world: 'simulator',
    nodes: 3,
    faults: [],
    clients: 6,
    keys: 32,
    timeMs: 5000,
    ...more,
  });
  const { verdict, recording, drive } = await simulateTrial(spec, { details: false });
  const main = recording.operations.slice(
    drive?.firstMainIndex,
    (drive?.firstMainIndex ?? 0) + (drive?.performed.length ?? 0),
  );
  return { outcome: verdict.outcome, main, faults: recording.faults };
}

describe('bursts', () => {
  it('make operations overlap at a low rate', async () => {
    const even = await simulate({ ratePerSecond: 10 });
    const bursting = await simulate({ ratePerSecond: 10, bursts: true });
    expect(even.outcome).toBe('vacuous');
    expect(bursting.outcome).toBe('pass');
  });

  it.each([10, 300])('keep a rate of %i', async (ratePerSecond) => {
    const { main } = await simulate({ ratePerSecond, bursts: true });
    expect(main.length / (5 * ratePerSecond)).toBeGreaterThan(0.85);
    expect(main.length / (5 * ratePerSecond)).toBeLessThan(1.15);
  });

  it('follow the beginning and the end of a fault, on one key', async () => {
    const asked = { shape: 'one', mode: 'drop', order: ['n1', 'n2', 'n3'] };
    const schedule = [{ kind: 'partition', at: 1270 * MS, durationNs: 1000 * MS, asked }];
    const { main, faults } = await simulate({
      ratePerSecond: 60,
      clients: 12,
      bursts: true,
      faults: undefined,
      schedule,
    });
    for (const at of [faults[0]?.startedAt ?? 0, faults[0]?.endedAt ?? 0]) {
      const follows = ({ invokedAt }: Operation): boolean => invokedAt >= at && invokedAt < at + MS;
      const byKey = Object.values(groupedKeys(main.filter(follows)));
      expect(Math.max(0, ...byKey)).toBeGreaterThanOrEqual(4);
    }
  });

  it('are the default on processes, but not for a stored spec', () => {
    const { bursts, ...stored } = parseSpec({ seed: 1 });
    expect(bursts).toBe(true);
    expect(parseSpec(stored).bursts).toEqual(undefined);
  });
});

function groupedKeys(operations: readonly Operation[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { key } of operations) counts[String(key)] = (counts[String(key)] ?? 0) + 1;
  return counts;
}

describe.each([register, linKv])('on a hot key of $name', (workload) => {
  /**
   * In each round, all clients choose an operation, and the store then applies the writes before the compare-and-sets.
   */
  function swaps(bursts: boolean): number {
    const run = new WorkloadRun(workload, { seed: 1, keys: 1, operationsPerKey: 30_000, bursts });
    const values = new Map<string | null, unknown>();
    let swapped = 0;
    for (let count = 0; count < 20; count++) {
      const round = Array.from({ length: 48 }, (_, client) => ({ client, operation: run.next(client, count) }));
      for (const { client, operation } of round.sort((a, b) => b.operation.f.localeCompare(a.operation.f))) {
        const { f, key, value } = operation;
        const [from, to] = Array.isArray(value) ? value : [];
        const matches = f === 'cas' && from === (values.get(key) ?? null);
        if (f === 'write' || matches) values.set(key, matches ? to : value);
        if (matches) swapped++;
        const result = f === 'read' ? (values.get(key) as number) : f === 'cas' ? matches : null;
        run.onCompleted(client, operation, { outcome: f === 'cas' && !matches ? 'fail' : 'ok', result, error: null });
      }
    }
    return swapped;
  }

  it('a compare-and-set succeeds only thanks to the calm key', () => {
    expect(swaps(false)).toBe(0);
    expect(swaps(true)).toBeGreaterThan(15);
  });
});
