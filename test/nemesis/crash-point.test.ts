import { expect, it } from 'vitest';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

const all = { target: 'all', order: ['n1', 'n2', 'n3'] };

function specOf(fault: object, fields: object = {}) {
  const schedule = [{ kind: 'kill', at: 1e9, durationNs: 1e8, asked: all, ...fault }];
  const load = { clients: 6, ratePerSecond: 10, keys: 8, readPercent: 5 };
  return parseSpec({ seed: 1, world: 'simulator', nodes: 3, timeMs: 4000, ...load, schedule, ...fields });
}

it('a mistake in a point is refused by its place', () => {
  const withPoint = (point: object) => () => specOf({ asked: { ...all, point } });
  expect(withPoint({ call: 'fsync', when: 'after' })).toThrow('schedule.0.asked.point.call');
  expect(withPoint({ call: 'sync', when: 'after', to: 'clients' })).toThrow('only a send');
  expect(withPoint({ call: 'sync' })).toThrow('point.when');
  expect(withPoint({ when: 'after' })).toThrow('exactly one of');
  expect(withPoint({ sites: ['fsync log'], when: 'after' })).toThrow('not the name of a crash site');
  expect(withPoint({ sites: ['sync log', 'sync log in recovery'], when: 'after' })).toThrow('all or none');
});

it('a world without crash points makes it a plain kill', async () => {
  const aimed = await simulateTrial(specOf({ asked: { ...all, point: { call: 'sync', when: 'before' } } }));
  expect(aimed.traceHash).toBe((await simulateTrial(specOf({}))).traceHash);
});

it.each([1, 2, 3, 4, 5])('clients rush before a kill, and then read the last write first (seed %i)', async (seed) => {
  const { faults, operations } = (await simulateTrial(specOf({ rushNs: 2e8 }, { seed }))).recording;
  const killedAt = faults[0]!.startedAt;
  const within = (from: number, to: number) =>
    operations.filter(({ invokedAt }) => invokedAt > killedAt + from && invokedAt < killedAt + to);
  expect(within(-2e8, 0).length).toBeGreaterThan(25);
  expect(within(-1.2e9, -2e8).length).toBeLessThan(15);
  expect(within(1.5e9, 2.5e9).length).toBeLessThan(15);
  const last = operations.findLast((one) => one.f === 'write' && one.outcome === 'ok' && one.completedAt! < killedAt);
  expect(within(0, 2.5e9).find(({ key }) => key === last!.key)?.f).toBe('read');
  expect(within(0, 2.5e9).map(({ f }) => f)).toContain('write');
});
