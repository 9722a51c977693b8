import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { MS } from '../../../../history/time-units.ts';
import { simulateUnrecorded } from '../../../../series/executors/unrecorded-run.ts';
import { findNeededFaults } from '../../../../series/shrink/blame/experiment.ts';
import { judgeRerun } from '../../../../series/shrink/simulated-test.ts';
import { addFile, ownSpec } from '../../../own-definitions.ts';
import { buildScenarioSpec } from '../../../series/hunt/specs.ts';
import { simulateAfterPreflight } from '../../with-preflight.ts';

const system = fileURLToPath(new URL('../../stores/fixed-leader.mjs', import.meta.url));
await addFile('system', system);

const BASE = { seed: 1, world: 'simulator', system, clients: 6, keys: 1, ratePerSecond: 100, bursts: true };
const order = ['n1', 'n2', 'n3'];
const fault = (kind: string, asked: object, durationMs: number, more = {}) => ({
  kind,
  at: 300 * MS,
  durationNs: durationMs * MS,
  asked: { order, ...asked },
  ...more,
});
const ONE = { target: 'one' };

async function simulate(flaw: string, fields: object) {
  const trial = await simulateAfterPreflight(
    ownSpec({ ...BASE, timeMs: 1500, recoveryMs: 3000, options: { flaw }, ...fields }),
  );
  return { ...trial, result: trial.verdict.anomalies[0]?.shape ?? trial.verdict.outcome };
}

describe.each([
  ['a long kill', { timeMs: 7000, schedule: [fault('kill', ONE, 6000)] }],
  ['a long pause', { timeMs: 7000, schedule: [fault('pause', ONE, 6000)] }],
  ['a long partition', { timeMs: 7000, schedule: [fault('partition', { shape: 'one', mode: 'drop' }, 6000)] }],
  ['a brief wait for a failover', { schedule: [fault('kill', ONE, 600, { until: 'failover' })] }],
  [
    'a round',
    {
      schedule: [
        fault('partition', { shape: 'one', mode: 'drop' }, 700, { round: { number: 1, hits: 'leader' } }),
        fault('pause', ONE, 10, { at: 800 * MS, round: { number: 1, hits: 'same', waitAfterBeginNs: 100 * MS } }),
      ],
    },
  ],
])('a majority must serve during %s', (_, fields) => {
  it.each([
    ['none', 'pass'],
    ['fails-over-slowly', 'pass'],
    ['fails-over-late', 'no-failover'],
    ['never-fails-over', 'no-failover'],
    ['reads-need-n1', 'no-failover'],
  ])('%s: %s', async (flaw, expected) => {
    expect((await simulate(flaw, fields)).result).toBe(expected);
  });
});

it('the violation says who could have served, and for how long', async () => {
  const { verdict } = await simulate('never-fails-over', { timeMs: 7000, schedule: [fault('kill', ONE, 6000)] });
  const [{ facts, argument }] = verdict.anomalies as [(typeof verdict.anomalies)[number]];
  expect(facts.nodes).toEqual(['n2', 'n3']);
  expect(facts.withinNs).toBeGreaterThan(3000 * MS);
  expect(argument.at(-1)?.text).toMatch(/^n2 and n3 could have served for 3\.\d s/);
});

it.each([
  ['n1 was down.', fault('kill', ONE, 6000)],
  ['n1 was paused.', fault('pause', ONE, 6000)],
  ['n1 was cut off from the majority.', fault('partition', { shape: 'one', mode: 'drop' }, 6000)],
])('the violation says: %s', async (sentence, away) => {
  const { verdict } = await simulate('never-fails-over', { timeMs: 7000, schedule: [away] });
  expect(verdict.anomalies[0]?.argument.map(({ text }) => text)).toContain(sentence);
});

it('reruns blame the final kill for a missing failover, and not an earlier fault', async () => {
  const schedule = [fault('pause', { ...ONE, order: ['n3'] }, 100)];
  const fields = { timeMs: 1500, clientsAfterMs: 500, recoveryMs: 3000, schedule, examineReplicas: { failover: true } };
  const spec = ownSpec({ ...BASE, ...fields, options: { flaw: 'never-fails-over' } });
  const run = (candidate: typeof spec) => simulateUnrecorded(candidate, { withExecution: true });
  const trial = await run(spec);
  const { blame } = await findNeededFaults(
    { spec, trial },
    // This store forgets its data whenever a node first starts, so the trial must stay long enough.
    async (candidate) => (candidate.timeMs < spec.timeMs ? 'absent' : judgeRerun(await run(candidate), trial)),
    { signal: new AbortController().signal },
  );
  expect(blame?.needs).toEqual([{ kind: 'kill', index: 1 }]);
});

it.each([
  ['two of three nodes are down', [fault('kill', { target: 'majority' }, 6000)]],
  ['the leader still hears the others', [fault('partition', { shape: 'one-way-out', mode: 'drop' }, 6000)]],
  ['another fault disturbs the majority', [fault('kill', ONE, 6000), fault('pause', { ...ONE, order: ['n2'] }, 6000)]],
  ['the outage is shorter than the recovery time', [fault('kill', ONE, 2500)]],
])('nobody must serve if %s', async (_, schedule) => {
  expect((await simulate('never-fails-over', { timeMs: 8000, schedule })).result).toBe('pass');
});

it.each([
  ['none', 'pass'],
  ['never-fails-over', 'no-failover'],
  ['writes-need-n1', 'no-failover'],
])('the final failover of %s gives %s', async (flaw, expected) => {
  const schedule = [fault('pause', { ...ONE, order: ['n3'] }, 100)];
  const { result, faults } = await simulate(flaw, { schedule, examineReplicas: { failover: true } });
  expect({ result, killed: faults[1]?.targets }).toEqual({ result: expected, killed: ['n1'] });
});

it('without a known leader, the final failover kills a node that the seed picks', async () => {
  const fields = { schedule: [fault('pause', ONE, 100)], examineReplicas: { failover: true }, timeMs: 600 };
  const results = new Set<string>();
  for (const seed of [1, 2, 3, 4, 5, 6]) {
    const options = { flaw: 'never-fails-over', hasStatus: false };
    const { result, faults } = await simulate(options.flaw, { ...fields, seed, options });
    results.add(`${faults[1]?.targets[0] === 'n1' ? 'n1' : 'another'}: ${result}`);
  }
  expect([...results].sort()).toEqual(['another: pass', 'n1: no-failover']);
});

it('a wait for a failover lasts as long as the recovery time, however long that is', async () => {
  const schedule = [fault('kill', ONE, 600, { until: 'failover' })];
  const fields = { schedule, recoveryMs: 90_000 };
  expect((await simulate('never-fails-over', fields)).result).toBe('no-failover');
});

it('the next crash waits for a node that hangs, although the others serve', async () => {
  const n2 = { ...ONE, order: ['n2'] };
  const schedule = [fault('kill', n2, 100), fault('kill', n2, 100, { at: 600 * MS, awaitServiceNs: 3000 * MS })];
  expect((await simulate('hangs-after-one-restart', { schedule, clients: 15 })).result).toBe('no-progress');
  expect((await simulate('none', { schedule, clients: 15 })).result).toBe('pass');
});

it('a simulated hunt asks for that failover only of a node that promises one, and may be killed', () => {
  const { definitions } = ownSpec({ ...BASE });
  const countFailovers = (target: object): number =>
    Array.from({ length: 10 }, (_, seed) => buildScenarioSpec(seed, { target, bugs: [], timeMs: 1000 })).filter(
      ({ examineReplicas }) => examineReplicas?.failover,
    ).length;
  expect(countFailovers({ system, definitions })).toBeGreaterThan(0);
  expect(countFailovers({ system, definitions, faults: ['pause'] })).toBe(0);
  expect(countFailovers({})).toBe(0);
});

it.each([[undefined], [{}]])(
  'a replica must read its old keys after a restart, examined with %j',
  async (examineReplicas) => {
    const schedule = [fault('kill', { ...ONE, order: ['n2'] }, 100, { at: 1000 * MS })];
    const { verdict } = await simulate('old-keys-unreadable', { schedule, keys: 8, examineReplicas });
    expect(verdict.anomalies).toMatchObject([{ shape: 'unreadable', facts: { nodes: ['n2'] } }]);
  },
);

it.each(['cas', 'delete'])('%s must work again after a restart, like reads and writes', async (f) => {
  const fields = {
    timeMs: 8000,
    deletes: true,
    keys: 2,
    schedule: [fault('kill', { target: 'all' }, 100, { at: 2000 * MS })],
  };
  const { verdict } = await simulate(`${f}-breaks`, { ...fields, operationTimeoutMs: 100 });
  expect(verdict.anomalies[0]?.facts.summary).toContain(`no ${f} succeeded`);
});
