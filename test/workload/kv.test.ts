import { describe, expect, it } from 'vitest';
import { kv } from '../../workload/kv.ts';
import { WorkloadRun } from '../../workload/run.ts';

const CLIENTS = 6;
const shape = { seed: 3, keys: 3, operationsPerKey: 40 };

describe('the key-value workload', () => {
  it('never puts or appends one value twice, and no value is part of another', () => {
    const run = new WorkloadRun(kv, shape);
    const written: string[] = [];
    const kinds = new Set<string>();
    for (let count = 0; count < 60; count++)
      for (let client = 0; client < 12; client++) {
        const { f, value } = run.next(client, count);
        kinds.add(f);
        if (f !== 'get') written.push(String(value));
      }
    expect(kinds).toEqual(new Set(['get', 'put', 'append']));
    expect(new Set(written).size).toBe(written.length);
    const all = written.join('');
    expect(all.split(' ').filter((token) => token !== '')).toEqual(written.map((token) => token.trimEnd()));
  });

  it('retires a key after its quota, and reads all of them at the end', () => {
    const run = new WorkloadRun(kv, shape);
    const uses = new Map<string | null, number>();
    for (let count = 0; count < 100; count++)
      for (let client = 0; client < CLIENTS; client++) {
        const { key } = run.next(client, count);
        uses.set(key, (uses.get(key) ?? 0) + 1);
      }
    expect(Math.max(...uses.values())).toBe(shape.operationsPerKey);
    const finals = run.finalOperations().map(({ key }) => key);
    expect([...uses.keys()].filter((key) => !finals.includes(key))).toEqual([]);
  });

  it('records the full value returned by an append, no result for a put, and an unknown outcome as unknown', () => {
    const append = { f: 'append', key: 'k1', value: '0.1 ' };
    const put = { f: 'put', key: 'k1', value: '0.2 ' };
    const run = new WorkloadRun(kv, shape);
    expect(run.onCompleted(0, append, { outcome: 'ok', result: '0.0 0.1 ', error: null }).result).toBe('0.0 0.1 ');
    expect(run.onCompleted(0, put, { outcome: 'ok', result: null, error: null })).toMatchObject({
      outcome: 'ok',
      result: null,
    });
    expect(run.onCompleted(0, put, { outcome: 'info', result: null, error: 'timeout' }).outcome).toBe('info');
  });
});
