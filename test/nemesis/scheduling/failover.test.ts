import { describe, expect, it } from 'vitest';
import type { System } from '../../../systems/define/system.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import type { SpecInput } from '../../../trial/spec/schema.ts';
import { addSystem, ownSpec } from '../../own-definitions.ts';

function specOf(fields: Partial<System>, spec: Partial<SpecInput> = {}) {
  const system = addSystem('timed', { name: 'timed', command: () => [], client: () => ({}), ...fields }, '.');
  return ownSpec({ seed: 1, system, ...spec });
}
const status = () => ({ role: 'follower' });

describe('the lengths of faults', () => {
  it('are short, or longer than the stated failover, which also sets the length of the trial', () => {
    const { timeMs, schedule } = specOf({ failoverMs: 10_000 });
    expect(timeMs).toBe(60_000);
    const lengths = schedule.map(({ durationNs }) => (durationNs <= 3e9 ? 'short' : durationNs >= 15e9 && 'long'));
    expect(new Set(lengths)).toEqual(new Set(['short', 'long']));
  });

  it('are as given, and every kind still happens', () => {
    const { schedule } = specOf({ status }, { timeMs: 16_000, faultTimeMs: [15_000, 15_000] });
    expect(schedule.map(({ durationNs }) => durationNs)).toEqual([15e9, 15e9, 15e9]);
    expect(() => specOf({}, { timeMs: 1000, faultTimeMs: [2000, 2000] })).toThrow(/longer than the trial/);
  });

  it('wait for a failover only if the system has a status and fails over', () => {
    const waits = (fields: Partial<System>) => specOf(fields).schedule.some(({ until }) => until === 'failover');
    expect([{ status }, {}, { status, failoverMs: 0 }].map(waits)).toEqual([true, false, false]);
  });
});

describe('a fault that is held on the leader', () => {
  const order = ['n1', 'n2', 'n3'];
  const schedule = [
    { kind: 'partition', at: 5e8, durationNs: 6e9, until: 'failover', asked: { shape: 'leader', mode: 'drop', order } },
    { kind: 'pause', at: 7e8, durationNs: 2e8, asked: { target: 'one', order } },
  ];
  const simulate = (spec: object) =>
    simulateTrial(ownSpec({ seed: 1, world: 'simulator', ratePerSecond: 100, timeMs: 4000, schedule, ...spec }));

  it('ends after another node has taken writes, and the schedule waits for it', async () => {
    const { recording, verdict } = await simulate({ nodes: 3 });
    const [cut, pause] = recording.faults;
    const taken = recording.operations.filter(
      ({ f, outcome, invokedAt, completedAt }) =>
        f === 'write' && outcome === 'ok' && invokedAt > cut!.startedAt && completedAt! < cut!.endedAt!,
    );
    expect(taken.length).toBeGreaterThan(0);
    expect(pause!.startedAt - cut!.endedAt!).toBe(2e8);
    expect(verdict.coverage?.leaderChanges).toBeGreaterThan(0);
  });

  it('ends at its limit if no node can take over, and overtime lets the other faults happen', async () => {
    const { recording } = await simulate({
      nodes: 2,
      overtimeMs: 10_000,
      schedule: JSON.parse(JSON.stringify(schedule).replaceAll(',"n3"', '')),
    });
    expect(recording.faults.map(({ startedAt, endedAt }) => Math.round((endedAt! - startedAt) / 1e8))).toEqual([60, 2]);
  });
});
