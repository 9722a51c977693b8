import { describe, expect, it } from 'vitest';
import { MS } from '../../../history/time-units.ts';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import { isRoundStep } from '../../../nemesis/scheduling/schedule.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { listEffectivePairs } from '../../../series/observed/fault-pairs.ts';
import { freezeRun } from '../../../series/observed/freeze.ts';
import { endOf } from '../../../series/schedules.ts';
import { proposeFewerRounds } from '../../../series/shrink/steps/fewer-rounds.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

const FAULTS = ['partition', 'kill', 'pause', 'slow', 'disk', 'power', 'compact', 'membership'];
const SERVERS = { kind: 'servers', world: 'simulator' } as const;
const PROCESSES = { kind: 'processes', world: 'processes' } as const;

function drawSpecs(where: typeof SERVERS | typeof PROCESSES, changes: object = {}, length = 32, system = 'etcd') {
  const plan = { workloads: ['register'], sizes: [3], faults: FAULTS, timeMs: null, leftOut: {}, ...changes };
  const hunt: Hunt = { ...where, target: { system }, bugs: [], plan };
  return Array.from({ length }, (_, seed) => buildSeedSpec(seed, hunt)).filter(({ schedule }) =>
    schedule.some(isRoundStep),
  );
}

describe.each([SERVERS, PROCESSES])('the rounds of a hunt of $kind', (where) => {
  it.each([2, 3, 4, 7])('follow each other, and end within the trial, with %i nodes', (nodes) => {
    const specs = drawSpecs(where, { sizes: [nodes] }, 12);
    expect(specs.length).toBeGreaterThan(1);
    for (const { schedule, timeMs } of specs) {
      const rounds = [...Map.groupBy(schedule, ({ round }) => round?.number).values()];
      for (const [index, steps] of rounds.entries()) {
        expect(Math.max(...steps.map(endOf))).toBeLessThan(rounds[index + 1]?.[0]?.at ?? timeMs * MS);
        expect(steps.filter(({ durationNs }) => durationNs === 0)).toEqual([]);
      }
    }
  });

  it.each(['partition', 'kill', 'pause', 'slow', 'disk'])('take only %s if nothing else is allowed', (name) => {
    expect(new Set(drawSpecs(where, { faults: [name] }, 12).flatMap(({ faults }) => faults))).toEqual(new Set([name]));
  });

  it('keep a given time, and so wait for no service', () => {
    const specs = drawSpecs(where, { timeMs: 20_000 }, 12);
    expect(new Set(specs.map(({ timeMs }) => timeMs))).toEqual(new Set([20_000]));
    expect(JSON.stringify(specs)).not.toMatch(/waitAfter|awaitService/);
  });
});

// In the simulator, an aged store does that.
it('rounds on processes sometimes write enough for a snapshot', () => {
  const writes = drawSpecs(PROCESSES).flatMap(({ schedule }) => schedule.map(({ round }) => round?.writes ?? 0));
  expect(Math.max(...writes)).toBeGreaterThan(1000);
});

it('half of the simulated seeds have rounds, and most of those crash a node while it catches up', () => {
  const specs = drawSpecs(SERVERS).filter(({ scenario }) => scenario === 'rounds');
  const crashing = specs.filter(({ schedule }) => schedule.some((fault) => crashPointOf(fault)?.during === 'catch-up'));
  expect(specs.length).toBeGreaterThanOrEqual(16);
  expect(crashing.length).toBeGreaterThan(12);
});

describe('on the built-in cluster', () => {
  function buildSpec(bugs: string[]) {
    const [drawn] = drawSpecs(PROCESSES, { faults: ['partition', 'kill'] }, 6, 'raft');
    const { schedule, timeMs } = drawn!;
    return parseSpec({
      seed: 1,
      world: 'simulator',
      nodes: 3,
      ratePerSecond: 40,
      keys: 1,
      schedule,
      timeMs,
      bugs,
      check: { invariants: false },
    });
  }

  it('each step takes effect, and the correct cluster passes', async () => {
    const spec = buildSpec([]);
    const { verdict, faults } = await simulateTrial(spec);
    expect(verdict.outcome).toBe('pass');
    expect(faults.filter(({ tookEffect }) => tookEffect)).toHaveLength(spec.schedule.length);
    expect(listEffectivePairs(spec, faults).join()).toContain('kill of the same node');
  });

  it.each([false, true])('writes pause just before a step only if it has onlyReads: %s', async (onlyReads) => {
    const asked = { shape: 'one', mode: 'drop', order: ['n1', 'n2', 'n3'] };
    const round = { number: 1, hits: 'leader', onlyReads };
    const schedule = [{ kind: 'partition', at: 2000 * MS, durationNs: 2000 * MS, rushNs: 200 * MS, asked, round }];
    const spec = parseSpec({ seed: 1, world: 'simulator', nodes: 3, timeMs: 4200, ratePerSecond: 20, schedule });
    const { recording, faults } = await simulateTrial(spec);
    const { startedAt, endedAt } = faults[0]!;
    const changes = recording.operations.filter(({ f }) => f !== 'read').map(({ invokedAt }) => invokedAt);
    expect(changes.some((at) => at > startedAt - 200 * MS && at < startedAt)).toBe(!onlyReads);
    expect(changes.some((at) => at > startedAt && at < endedAt!)).toBe(true);
  });

  it('a failure is cut down to one round, as a script and as it was drawn', async () => {
    const spec = buildSpec(['follower-read']);
    const frozen = freezeRun(spec, await simulateTrial(spec))!;
    const candidates = [
      ...proposeFewerRounds({
        ...frozen,
        spec,
        form: 'load',
        proof: frozen.proofs[0]!,
        execution: undefined,
        sites: [],
      }),
    ].map((candidate) => parseSpec(candidate));
    const drawn = candidates.find(({ script }) => script === undefined)!;
    expect(new Set(drawn.schedule.map(({ round }) => round?.number)).size).toBe(1);
    expect(candidates[0]?.schedule).toHaveLength(drawn.schedule.length);
    expect(candidates[0]?.script).toHaveLength(frozen.proofs[0]!.positions.length);
    expect((await simulateTrial(drawn)).verdict.outcome).toBe('violation');
  });
});
