import { expect, it } from 'vitest';
import type { Json } from '../../history/operation.ts';
import { listAppend } from '../../workload/list-append.ts';
import { WorkloadRun } from '../../workload/run.ts';
import { rwRegister } from '../../workload/rw-register.ts';

it.each([listAppend, rwRegister])('$name writes each value once, and accesses keys in a fixed order', (workload) => {
  const run = new WorkloadRun(workload, { seed: 7, keys: 5, operationsPerKey: 130 });
  const written: string[] = [];
  for (let count = 0; count < 300; count++)
    for (let client = 0; client < 5; client++) {
      const steps = run.next(client, count).value as readonly (readonly [f: string, key: string, value: Json])[];
      const keys = steps.map(([, key]) => Number(key.slice(1)));
      expect(keys).toEqual([...keys].sort((a, b) => a - b));
      written.push(...steps.filter(([f]) => f !== 'r').map(([, key, value]) => `${key}=${value}`));
    }
  expect(written.length).toBeGreaterThan(500);
  expect(new Set(written).size).toBe(written.length);
});
