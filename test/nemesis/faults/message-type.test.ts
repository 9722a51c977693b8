import { expect, it } from 'vitest';
import { toPeriod } from '../../../diagnosis/faults/find-periods.ts';
import { MS } from '../../../history/time-units.ts';
import { faultNameOf } from '../../../reports/trial/faults/describe.ts';
import { withRecordedFaults } from '../../../series/repro/rerun-spec.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

const order = ['n1', 'n2', 'n3'];
const TIMES = { at: 200 * MS, durationNs: 2000 * MS };
const TRANSFER = { kind: 'transfer', ...TIMES, asked: { order } };

async function simulate(asked: object, others: object[] = [], fields: object = {}) {
  const schedule = [{ kind: 'message-type', ...TIMES, asked }, ...others];
  const spec = parseSpec({ world: 'simulator', seed: 1, nodes: 3, keys: 1, timeMs: 3500, schedule, ...fields });
  const { verdict, faults } = await simulateTrial(spec, { details: false });
  return { spec, verdict, faults, fault: faults.find(({ kind }) => kind === 'message-type')! };
}

it('holding back TimeoutNow shows a lease that returns after an aborted transfer', async () => {
  const run = (bugs: string[]) =>
    simulate({ action: 'hold', type: 'timeout-now' }, [TRANSFER], { reads: 'lease', bugs });
  expect((await run([])).verdict.anomalies).toEqual([]);
  const { verdict, fault } = await run(['lease-after-aborted-transfer']);
  expect(verdict.outcome).toBe('violation');
  expect(faultNameOf(toPeriod(fault))).toBe('delay of all "timeout-now" messages');
});

it('a leader that steps down for lack of one type of message is not accused', async () => {
  const schedule = [{ kind: 'message-type', ...TIMES, at: 2000 * MS, asked: { action: 'lose', type: 'append' } }];
  const { verdict, fault } = await simulate({}, [], { schedule, timeMs: 5000 });
  expect({ anomalies: verdict.anomalies, tookEffect: fault.tookEffect }).toEqual({ anomalies: [], tookEffect: true });
});

it('a type that is never sent makes the trial vacuous', async () => {
  const { verdict, fault } = await simulate({ action: 'lose', type: 'gossip' });
  expect(verdict.outcome).toBe('vacuous');
  expect(fault.raw.effect).toMatchObject({ whileItLasted: { noEffect: 'no "gossip" message arrived' } });
});

it('a pass names a fault that stopped nothing, and one that met no election', async () => {
  const mistyped = { kind: 'message-type', at: 2500 * MS, durationNs: MS, asked: { action: 'lose', type: 'Append' } };
  const { verdict } = await simulate({ action: 'hold', type: 'append', afterElection: true }, [mistyped]);
  expect(verdict.coverage?.allowedGaps).toEqual([
    expect.stringContaining('for "append" (it met no election), message-type for "Append" (it stopped no message)'),
  ]);
});

it.each([
  { nth: 2, others: [TRANSFER], afterElection: true },
  { nth: 16, others: [], afterElection: false },
])('a rerun stops the same messages by name (election: $afterElection)', async ({ nth, others, afterElection }) => {
  const { spec, faults, fault } = await simulate({ action: 'lose', nth, afterElection: true }, others);
  const asked = Object(withRecordedFaults(spec, faults).schedule[0]?.asked);
  expect(asked).toMatchObject({ type: expect.any(String), afterElection });
  expect((await simulate(asked, others)).fault.raw.effect).toEqual(fault.raw.effect);
});

it.each(['processes', 'simulator'] as const)('is refused for servers, whose bytes show no types: %s', (world) => {
  expect(() => parseSpec({ seed: 1, system: 'etcd', world, faults: ['message-type'] })).toThrow('Ordeal can read');
});
