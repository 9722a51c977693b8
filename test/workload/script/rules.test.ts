import { expect, it } from 'vitest';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import { WorkloadRun } from '../../../workload/run.ts';
import { ScriptRules, whyNotScriptable } from '../../../workload/script/rules.ts';
import type { ScriptCall } from '../../../workload/script/script.ts';
import { USER_WORKLOAD_TRAITS } from '../../../workload/traits.ts';
import type { Workload } from '../../../workload/workload.ts';

const { workloads } = BUILT_IN_DEFINITIONS;
const call = (f: string, key: string | null, value: unknown = null, more = {}) =>
  ({ at: 0, client: 0, node: 'n1', f, key, value, ...more }) as ScriptCall;
const userWorkload = (next: Workload['next']) => ({ name: 'own', next, traits: USER_WORKLOAD_TRAITS });

it.each([...workloads.keys()])('a script may hold whatever the workload %s draws', (name) => {
  const workload = workloads.get(name)!;
  const run = new WorkloadRun(workload, { seed: 1, keys: 3, operationsPerKey: 20, deletes: true, holdMs: 1000 });
  const rules = new ScriptRules(workload);
  for (let turn = 0; turn < 80; turn++) {
    const client = turn % 3;
    const drawn = run.next(client, turn);
    run.onCompleted(client, drawn, { outcome: 'ok', result: drawn.f === 'acquire' || null, error: null });
    expect(rules.tryAdd(call(drawn.f, drawn.key, drawn.value, { client })), JSON.stringify(drawn)).toBe(true);
  }
});

const ACQUIRE = call('acquire', 'k1', 'client 0');

it.each([
  ['queue', [call('enqueue', 'k1', 5), call('enqueue', 'k1', 5)], 'must be unique'],
  ['kafka', [call('send', 'k1', 5), call('send', 'k2', 5)], 'must be unique'],
  [
    'list-append',
    [
      call('txn', null, [
        ['append', 'k1', 5],
        ['append', 'k1', 5],
      ]),
    ],
    'must be unique',
  ],
  ['lease', [call('acquire', 'k1', 'owner-0-1'), call('acquire', 'k1', 'owner-0-1')], 'must be unique'],
  ['register', [call('write', 'k1', '5')], 'like write("k1", 1)'],
  ['register', [call('write', 'k1', 1.5)], 'like write("k1", 1)'],
  ['register', [call('write', 'k1', 2 ** 31)], 'like write("k1", 1)'],
  ['register', [call('write', 'k1')], 'like write("k1", 1)'],
  ['register', [call('read', 'k1', 5)], 'like read("k1")'],
  ['register', [call('read', 'k01')], 'like read("k1")'],
  ['register', [call('get', 'k1')], 'read("k1")'],
  ['g-counter', [call('add', null, -1)], 'can here only send'],
  ['bank', [call('transfer', null, { from: '1', to: '9', amount: 1 })], 'like transfer('],
  ['kafka', [call('commit_offsets', 'k1', 99)], 'can here only send'],
  ['lock', [call('release', 'k1', 'client 0')], 'like acquire('],
  ['lock', [ACQUIRE, ACQUIRE], 'like release("k1", "client 0")'],
  ['lock', [ACQUIRE, { ...ACQUIRE, client: 1 }], 'like acquire("k1", "client 1")'],
  ['lock', [ACQUIRE, { ...ACQUIRE, f: 'release', node: 'n2' }], 'the node that granted it'],
])('the workload %s refuses the last call of %j', (name, calls, why) => {
  const rules = new ScriptRules(workloads.get(name)!);
  expect(calls.findIndex((one) => !rules.tryAdd(one))).toBe(calls.length - 1);
  expect(rules.explainRefusal(calls.at(-1)!)).toContain(why);
});

it("a script keeps to the ranges and unique values of a user's workload", () => {
  const sales = userWorkload(({ key, draw, unique }) => ({
    f: 'buy',
    key: key(),
    value: [`order-${unique('')}`, draw(3)],
  }));
  const rules = new ScriptRules(sales);
  const values = [
    ['order-7', 2],
    ['order-7', 1],
    ['order-8', 3],
    ['order-8', 0],
  ];
  expect(whyNotScriptable(sales)).toBeNull();
  expect(values.map((value) => rules.tryAdd(call('buy', 'k4', value)))).toEqual([true, false, false, true]);
});

it("a user's workload whose calls depend on each other cannot have a script", () => {
  expect(whyNotScriptable(userWorkload(({ previous }) => ({ f: previous ? 'pay' : 'order' })))).toMatch(
    /earlier answers/,
  );
  expect(whyNotScriptable(userWorkload(({ seen }) => ({ f: 'set', value: seen('k1') })))).toMatch(/earlier answers/);
  expect(whyNotScriptable(userWorkload(({ count }) => ({ f: count % 2 ? 'pay' : 'order' })))).toMatch(/fixed order/);
});

it("probes avoid a script's keys and values, and the final reads include its keys", () => {
  const script = [call('enqueue', 'k1', 1), call('enqueue', 'k9', 2)];
  const run = new WorkloadRun(workloads.get('queue')!, { seed: 1, keys: 1, operationsPerKey: 20, script });
  expect(run.drawProbe(0, 0, 'enqueue')).toEqual({ f: 'enqueue', key: 'k2', value: 3 });
  expect(run.finalOperations().map(({ key }) => key)).toEqual(['k1', 'k9', 'k2']);
});
