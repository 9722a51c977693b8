/** The searches among trials of servers, with a stand-in for the simulator that costs nothing. */

import { expect, it } from 'vitest';
import { MS } from '../../../history/time-units.ts';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import { chance, draws } from '../../../runtime/draw.ts';
import { parseIdentity } from '../../../series/identity/text.ts';
import { buildServerCandidate } from '../../../series/repro/replay-servers.ts';
import { createSingleTrialOptions } from '../../../series/runner.ts';
import { shrinkSpec } from '../../../series/shrink/shrink.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { seriesLength } from '../../series-length.ts';
import { createScriptedRunner } from '../scripted-results.ts';

const oracle = { violation: 'linearizability', invariant: null } as const;
const ETCD = { system: 'etcd', world: 'simulator' } as const;

/** Eight pauses, of which the one at `culprit` is a kill instead. */
function specWith(seed: number, culprit: number): CompleteSpec {
  const schedule = Array.from({ length: 8 }, (_, index) => ({
    kind: index === culprit ? 'kill' : 'pause',
    at: (index + 1) * 1000 * MS,
    durationNs: 200 * MS,
    asked: { target: 'one', order: ['n1'] },
  }));
  return parseSpec({ ...ETCD, seed, schedule, timeMs: 10_000 });
}

/**
 * The kill loses a write by a chance that depends on all that came before it, and never in a script. Without the kill,
 * another bug shows.
 */
function chaoticStore(original: CompleteSpec, ppm: number) {
  const killIn = ({ schedule }: CompleteSpec) => schedule.find(({ kind }) => kind === 'kill');
  const past = (spec: CompleteSpec) =>
    JSON.stringify([spec.seed, spec.clients, spec.schedule.filter(({ at }) => at <= (killIn(spec)?.at ?? 0))]);
  return (spec: CompleteSpec): Partial<TrialSummary> => {
    const kill = killIn(spec);
    if (kill === undefined)
      return { outcome: 'violation', oracle, symptoms: [parseIdentity('linearizability: another')] };
    const isLucky = past(spec) === past(original) || chance(draws(1, past(spec))(), ppm);
    if (!isLucky || spec.script || spec.timeMs * MS < kill.at) return { outcome: 'pass' };
    const faults = spec.schedule.map((fault, index) => ({ fault, index, struckNs: fault.at }));
    const proofs = [{ positions: [], keys: [], fromNs: kill.at, toNs: spec.timeMs * MS }];
    return {
      outcome: 'violation',
      oracle,
      symptoms: [parseIdentity('linearizability: stale-read')],
      frozen: { calls: [], faults, proofs },
    };
  };
}

async function shrunkWith(seed: number, culprit: number, ppm: number) {
  const spec = specWith(seed, culprit);
  const store = chaoticStore(spec, ppm);
  const shrunk = await shrinkSpec(spec, {
    runner: createScriptedRunner(store),
    oracle,
    budgetMs: Infinity,
  });
  expect(store(shrunk!.spec).symptoms).toEqual([parseIdentity('linearizability: stale-read')]);
  expect(shrunk!.tried).toBeLessThan(60);
  return shrunk!;
}

it('shrinking cuts off what follows a failure that no other trial shows', async () => {
  for (let culprit = 0; culprit < 8; culprit++)
    expect(await shrunkWith(1, culprit, 0)).toMatchObject({ after: { faults: culprit + 1 } });
});

it('shrinking mostly finds the one fault of a failure that shows in a third of the trials', async () => {
  const all = await Promise.all(
    Array.from({ length: seriesLength({ suite: 10, nightly: 30 }) }, (_, at) => shrunkWith(100 * at, 6, 333_000)),
  );
  expect(all.filter(({ after }) => after.faults === 1).length).toBeGreaterThanOrEqual(0.8 * all.length);
});

it('a failure of processes is tried with other seeds, less load, and with and without crash points', () => {
  const recorded = parseSpec({ system: 'etcd', seed: 1, faults: ['kill', 'partition'], ratePerSecond: 0 });
  const specs = Array.from({ length: 6 }, (_, which) => buildServerCandidate(recorded, recorded.schedule, which).spec);
  expect(new Set(specs.map(({ seed }) => seed)).size).toBe(6);
  expect(new Set(specs.map(({ schedule }) => schedule.some(({ asked }) => Object(asked).point))).size).toBe(2);
  for (const { ratePerSecond } of specs) expect(ratePerSecond > 0 && ratePerSecond < 400).toBe(true);
});

it.each([
  { losesIn: ['power', 'kill'], mildest: 'kill' },
  { losesIn: ['power'], mildest: 'power' },
])('a script of a store that loses data in $losesIn ends with $mildest on one node', async ({ losesIn, mildest }) => {
  const asked = { target: 'all', order: ['n1', 'n2', 'n3'] };
  const spec = parseSpec({ ...ETCD, seed: 1, script: [], schedule: [{ kind: 'power', at: 0, durationNs: MS, asked }] });
  const runner = createScriptedRunner(({ schedule }) => {
    if (!schedule.some(({ kind }) => losesIn.includes(kind))) return { outcome: 'pass' };
    const faults = schedule.map((fault, index) => ({ fault, index, struckNs: fault.at }));
    const proofs = [{ positions: [], keys: [], fromNs: 0, toNs: MS }];
    return { outcome: 'violation', oracle, frozen: { calls: [], faults, proofs } };
  });
  const shrunk = await shrinkSpec(spec, { runner, oracle, budgetMs: Infinity });
  expect(shrunk?.spec.schedule).toMatchObject([{ kind: mildest, recorded: { nodes: ['n1'] } }]);
});

it('a fault that only decides an election is removed, with another seed', async () => {
  const spec = parseSpec({ ...specWith(1, 2), script: [], schedule: specWith(1, 2).schedule.slice(0, 3) });
  const runner = createScriptedRunner(({ schedule, seed }) => {
    const hasRightLeader = schedule.length === 3 || seed % 3 === 0;
    return hasRightLeader && schedule.some(({ kind }) => kind === 'kill')
      ? { outcome: 'violation', oracle }
      : { outcome: 'pass' };
  });
  const shrunk = await shrinkSpec(spec, { runner, oracle, budgetMs: Infinity });
  expect(shrunk).toMatchObject({ after: { faults: 1 }, minimal: true, endedEarly: null });
});

it('a search names the step that had more candidates than it may try', async () => {
  expect(await shrunkWith(1, 7, 0)).toMatchObject({
    minimal: false,
    endedEarly: { cause: 'limit', step: 'fewer faults' },
  });
});

it('the budget stops a run that is under way', async () => {
  const spec = specWith(1, 0);
  const runner = createScriptedRunner(chaoticStore(spec, 0));
  const failed = (await runner.run(spec, createSingleTrialOptions())) ?? undefined;
  runner.run = (_, { signal }) => new Promise((resolve) => signal?.addEventListener('abort', () => resolve(null)));
  expect(await shrinkSpec(spec, { runner, oracle, failed, budgetMs: 1 })).toMatchObject({
    spec,
    endedEarly: { cause: 'time' },
  });
});

it.each([
  { period: 7, firstHarmful: 7 },
  { period: 7, firstHarmful: 14 },
  { period: 25, firstHarmful: 25 },
])(
  'a crash in a checkpoint after every $period writes moves to write $firstHarmful',
  async ({ period, firstHarmful }) => {
    const write = { client: 0, node: 'n1', f: 'write', key: 'k1' };
    const script = Array.from({ length: 175 }, (_, i) => ({ ...write, at: (i + 1) * 10 * MS, value: 7310001 + i }));
    const asked = { target: 'one', order: ['n1'], point: { sites: ['rename checkpoint'], when: 'before' } };
    const spec = parseSpec({
      ...ETCD,
      seed: 1,
      script,
      schedule: [{ kind: 'kill', at: 1750 * MS, durationNs: MS, asked }],
    });
    const runner = createScriptedRunner(({ script: writes = [], schedule: [fault] }) => {
      if (fault === undefined || crashPointOf(fault) === undefined) return { outcome: 'pass' };
      const count = 1 + writes.findIndex(({ at }, i) => at >= fault.at && (i + 1) % period === 0);
      if (count < firstHarmful) return { outcome: 'pass' };
      const struckNs = writes[count - 1]!.at + MS;
      const calls = writes.map((call, i) => ({
        call,
        drawnAs: [0, i] as const,
        endNs: call.at,
        mayHaveChanged: i < count,
      }));
      const proofs = [{ positions: [], keys: [], fromNs: struckNs, toNs: struckNs }];
      return { outcome: 'violation', oracle, frozen: { calls, faults: [{ fault, index: 0, struckNs }], proofs } };
    });
    const shrunk = await shrinkSpec(spec, { runner, oracle, budgetMs: Infinity });
    expect(shrunk?.spec.script?.map(({ at }) => at)).toEqual(script.slice(0, firstHarmful).map(({ at }) => at));
  },
);
