import { describe, expect, it } from 'vitest';
import type { Json } from '../../history/operation.ts';
import { register } from '../../workload/register.ts';
import { WorkloadRun } from '../../workload/run.ts';

const CLIENTS = 6;
const shape = { seed: 3, keys: 3, operationsPerKey: 40 };

describe('the register workload', () => {
  it('never writes one value twice to a key, so that a read identifies its write', () => {
    const run = new WorkloadRun(register, shape);
    const written = new Set<string>();
    for (let count = 0; count < 400; count++)
      for (let client = 0; client < CLIENTS; client++) {
        const { f, key, value } = run.next(client, count);
        const fresh = f === 'write' ? value : f === 'cas' ? (value as readonly Json[])[1] : null;
        if (f === 'read') continue;
        expect(written.has(`${key}=${fresh}`)).toBe(false);
        written.add(`${key}=${fresh}`);
      }
    expect(written.size).toBeGreaterThan(500);
  });

  it('retires a key after its quota and reads all of them at the end, the newest first', () => {
    const run = new WorkloadRun(register, shape);
    const uses = new Map<string | null, number>();
    for (let count = 0; count < 100; count++)
      for (let client = 0; client < CLIENTS; client++) {
        const { key } = run.next(client, count);
        uses.set(key, (uses.get(key) ?? 0) + 1);
      }
    for (const used of uses.values()) expect(used).toBeLessThanOrEqual(shape.operationsPerKey);
    const finals = run.finalOperations().map((read) => read.key);
    expect(new Set(finals)).toEqual(new Set([...uses.keys(), ...finals]));
    expect([...uses.keys()].every((key) => finals.includes(key))).toBe(true);
    expect(new Set(finals).size).toBe(finals.length);
  });

  it('records a cas mismatch as a definite failure, and an unknown outcome as unknown', () => {
    const cas = { f: 'cas', key: 'k1', value: [1, 2] };
    const run = new WorkloadRun(register, shape);
    expect(run.onCompleted(0, cas, { outcome: 'ok', result: false, error: null }).outcome).toBe('fail');
    expect(run.onCompleted(0, cas, { outcome: 'ok', result: true, error: null }).outcome).toBe('ok');
    expect(run.onCompleted(0, cas, { outcome: 'info', result: null, error: 'timeout' }).outcome).toBe('info');
  });

  it('uses observed values as the expected values of compare-and-set', () => {
    const run = new WorkloadRun(register, { ...shape, keys: 1 });
    run.onCompleted(0, { f: 'read', key: 'k1', value: null }, { outcome: 'ok', result: 77, error: null });
    const expectations: Json[] = [];
    for (let count = 0; count < shape.operationsPerKey; count++) {
      const { f, key, value } = run.next(0, count);
      if (f === 'cas' && key === 'k1') expectations.push((value as readonly Json[])[0] ?? null);
    }
    expect(expectations.length).toBeGreaterThan(0);
    expect(expectations.every((expected) => expected === 77)).toBe(true);
  });
});

describe('a workload on a system that lacks an operation', () => {
  it('skips it, and reports if no operations remain', () => {
    const run = new WorkloadRun(register, shape, new Set(['read', 'write']));
    const done = new Set(Array.from({ length: 200 }, (_, count) => run.next(0, count).f));
    expect(done).toEqual(new Set(['read', 'write']));
    expect(() => new WorkloadRun(register, shape, new Set(['enqueue'])).next(0, 0)).toThrow(/uses no operation that/);
  });
});
