/** Bands and sentences use a fault's periods, so these must equal what the nodes and links were seen to do. */

import { expect, it } from 'vitest';
import { diagnose } from '../../../../diagnosis/diagnose.ts';
import { findFaultPeriods } from '../../../../diagnosis/faults/find-periods.ts';
import { buildNodeSpans } from '../../../../diagnosis/nodes/timeline.ts';
import { faultNameOf } from '../../../../reports/trial/faults/describe.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { fault, MS } from '../../cluster-model.ts';
import { simulateSpec } from '../../simulated.ts';

const simulated = (seed: number, faults: readonly string[], more: object = {}) =>
  simulateSpec(parseSpec({ seed, world: 'simulator', nodes: 3, timeMs: 6000, ratePerSecond: 40, faults, ...more }));

it.each([1, 2, 3, 4, 5, 6])('a stop lasts exactly as long as its nodes were down or paused (seed %i)', async (seed) => {
  const data = await simulated(seed, seed % 2 === 0 ? ['kill', 'pause', 'power'] : ['chase', 'kill']);
  const spans = buildNodeSpans(data.nodeEvents, data.trial.durationNs);
  const stops = diagnose(data).periods.filter(
    ({ kind, tookEffect }) => tookEffect && ['kill', 'pause', 'power'].includes(kind),
  );
  expect(stops.length).toBeGreaterThan(0);
  for (const { kind, targets, startedAt, endedAt } of stops)
    for (const node of targets) {
      const own = spans.get(node) ?? [];
      const inside = own.filter(({ from, to }) => from < (endedAt ?? Infinity) && to > startedAt);
      expect(inside.every(({ up, paused }) => (kind === 'pause' ? paused : !up))).toBe(true);
      const times = data.nodeEvents
        .filter((event) => event.node === node && event.kind !== 'status')
        .map(({ at }) => at);
      expect(times).toEqual(expect.arrayContaining([startedAt, endedAt]));
    }
  const kills = data.nodeEvents.filter(
    ({ kind, detail }) => kind === 'exited' && detail?.code === 'SIGKILL' && 'was' in detail && detail.was !== 'killed',
  );
  if (seed % 2 === 0)
    for (const { node, at } of kills)
      expect(stops.some(({ targets, startedAt }) => targets.includes(node) && startedAt === at)).toBe(true);
});

it.each(['isolate', 'narrow', 'deafen', 'mute'])(
  'a strike (%s) names the links that carried nothing, and only those',
  async (strike) => {
    const hop = { moment: 'committed', patienceNs: 100 * MS, order: 'none', lagNs: 0, strike, company: 0, turn: 0 };
    const asked = { order: ['n1', 'n2', 'n3'], lookNs: MS, hops: [hop] };
    const data = await simulated(3, ['chase'], { schedule: [{ kind: 'chase', at: 0, durationNs: 4000 * MS, asked }] });
    const { periods } = diagnose(data);
    expect(periods.length).toBeGreaterThan(1);
    const isCut = (link: string, from: number, to = from): boolean =>
      periods.some(
        ({ evidence, startedAt, endedAt }) =>
          evidence.blockedLinks?.includes(link) && startedAt < to && from < (endedAt ?? Infinity),
      );
    const lost = data.messages.filter(({ detail }) => /drop|partition|cut/.test(String(detail?.loss)));
    expect(lost.length).toBeGreaterThan(0);
    for (const { from, to, sentAt } of lost) expect(isCut(`${from}>${to}`, sentAt - 1, sentAt + 50 * MS)).toBe(true);
    for (const { from, to, sentAt, arrivedAt } of data.messages)
      if (arrivedAt !== null) expect(isCut(`${from}>${to}`, sentAt), `${from}>${to} at ${sentAt}`).toBe(false);
  },
);

it('a chase that the trial outlives is told by its strikes so far, and a moment only if it came', async () => {
  const hop = {
    moment: 'members',
    patienceNs: 20 * MS,
    order: 'none',
    lagNs: 0,
    strike: 'isolate',
    company: 0,
    turn: 0,
  };
  const schedule = [
    { kind: 'chase', at: 0, durationNs: 5000 * MS, asked: { order: ['n1', 'n2', 'n3'], lookNs: MS, hops: [hop] } },
  ];
  const data = await simulated(3, ['chase'], { schedule, bugs: ['leader-local-read'], ratePerSecond: 200 });
  expect(data.faults).toMatchObject([{ endedAt: null, tookEffect: true }]);
  expect(diagnose(data).periods.at(-1)).toMatchObject({ kind: 'partition', endedAt: null, strike: { moment: null } });
});

it('real nodes that stop together share the time in which all were down, and others get their own', () => {
  const event = (node: string, kind: 'exited' | 'started', ms: number) =>
    ({ node, kind, at: ms * MS, role: null, term: null, commitIndex: null, appliedIndex: null, detail: null }) as const;
  const nodeEvents = [
    ...[event('n1', 'exited', 1378), event('n2', 'exited', 1381), event('n3', 'exited', 1382)],
    ...[event('n3', 'started', 1600), event('n1', 'started', 2006), event('n2', 'started', 2010)],
  ];
  const faults = [fault(0, 'power', ['n1', 'n2', 'n3'], 1325, 2078, 'lost power', null)];
  const periods = findFaultPeriods({ faults, nodeEvents, trial: { nodes: ['n1', 'n2', 'n3'], world: 'processes' } });
  expect(periods.map((period) => [faultNameOf(period), period.startedAt / MS, (period.endedAt ?? 0) / MS])).toEqual([
    ['power cut of n1 and n2', 1381, 2006],
    ['power cut of n3', 1382, 1600],
  ]);
});
