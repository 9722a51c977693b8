import { describe, expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Model } from '../../checker/models/user/user-model.ts';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { buildRecord } from '../../diagnosis/record.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { examineTrial } from '../../series/identity/examine.ts';
import { operation, read, trialWith } from '../reports/records.ts';
import { splitSymptoms } from '../series/failure/records.ts';

/** n2 serves the second write late. */
const lag = [operation(1, 'write', 1), operation(2, 'write', 2), read(3, 1, 'n2'), read(4, 2, 'n2')];

it('a loss is not proved by an earlier stale read of the same write', async () => {
  const data = await trialWith({ operations: [...lag, read(8, 1), read(9, 1)] });
  expect(diagnose(data).anomalies.map((anomaly) => diagnoseAnomaly(data, anomaly))).toMatchObject([
    { fate: 'lost', loss: { write: { value: 2 }, read: { node: 'n1', invokedAt: 8e9 } } },
    { fate: 'late', loss: null },
  ]);
});

it.each([
  { later: [read(8, 2), read(9, 2)], title: 'Acknowledged write lost' },
  { later: [read(8, 2), operation(9, 'cas', [2, 4]), read(10, 4)], title: 'Acknowledged write not found' },
])('a nightly run names the write and the read of a loss behind a stale read: $title', async ({ later, title }) => {
  const data = await trialWith({ operations: [...lag, operation(5, 'write', 3), ...later] });
  const trial = { ...data.trial, provenance: { storeKey: 'store' } };
  const symptoms = examineTrial({ ...data, trial }, {}).map(({ fingerprint }) => fingerprint);
  const loss = splitSymptoms(symptoms)[1]?.failure;
  expect(symptoms[0]?.title).toContain('Stale read');
  expect(loss?.fingerprint?.title).toContain(title);
  expect(loss?.finding?.headline).toMatch(/returned 2.*write of 3/);
});

describe('no loss is claimed that the model or the promise allows', () => {
  const third = operation(5, 'write', 3);
  const endWith = (value: Json) => [read(8, value), read(9, value), read(10, value, 'n3')];
  const asKv = (call: Operation): Operation => ({ ...call, f: { read: 'get', write: 'put' }[call.f] ?? call.f });
  const txn = operation(6, 'txn', [['put', third.key, 2]], { key: null });

  async function diagnoseWith(calls: readonly Operation[], options: JudgeOptions) {
    const operations = calls.map((call, index) => ({ ...call, index, process: index < lag.length ? 0 : index }));
    const verdict = await judge(operations, options);
    expect(verdict.outcome).toBe('violation');
    const { anomalies, losses } = diagnose(buildRecord({ operations, faults: [], nodeEvents: [] }, verdict));
    const added = anomalies.filter((anomaly) => !verdict.anomalies.includes(anomaly));
    return { added: added.length, missing: losses.lost.size + losses.notFound.size };
  }

  const maxRegister: Model<number> = {
    init: () => 0,
    step(state, { f, value }, result) {
      if (f === 'write') return Math.max(state, Number(value));
      return result === undefined || result === state ? state : undefined;
    },
  };

  it.each<[string, Operation[], JudgeOptions]>([
    ["a user's model", [operation(5, 'write', 0), ...endWith(2)], { model: { name: 'max', own: maxRegister } }],
    ['sequential consistency', [third, ...endWith(2)], { expect: ['sequential'] }],
    ['a session guarantee', [third, ...endWith(2)], { expect: ['read-your-writes'] }],
    ['an initial value', [read(0, 3), third, ...endWith(3)], { initial: 3 }],
    ['a delete', [third, operation(6, 'delete', null), ...endWith(null)], {}],
    ['an unanswered delete', [operation(4.5, 'delete', null, { outcome: 'info' }), third, ...endWith(null)], {}],
    ['ignored reads of nil', [third, ...endWith(null)], { nilReads: 'any' }],
    ['a cas that returned false', [operation(5, 'cas', [1, 3], { result: false }), ...endWith(2)], {}],
    ['a transaction that restores a value', [third, txn, ...endWith(2)], { model: 'kv' }],
  ])('%s', async (_, later, options) => {
    const calls = [...lag, ...later];
    expect(await diagnoseWith(options.model === 'kv' ? calls.map(asKv) : calls, options)).toEqual({
      added: 0,
      missing: 0,
    });
  });

  it('but an initial value does not excuse a return to it', async () => {
    expect(await diagnoseWith([...lag, third, ...endWith(2)], { initial: 2 })).toEqual({ added: 1, missing: 1 });
  });
});
