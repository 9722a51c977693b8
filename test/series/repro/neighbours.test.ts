import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { buildNeighbourSpec, findRecordedFailoverMs, fitSpecToFailover } from '../../../series/repro/neighbours.ts';
import { BUILT_IN_DEFINITIONS, withProgram } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { buildProgramSpec, buildScenarioSpec } from '../hunt/specs.ts';

const seeds = fc.nat(1_000_000);
const timeouts = fc.integer({ min: 100, max: 1000 });

function drawnFor(seed: number, electionMs: number): CompleteSpec {
  const definitions = withProgram(BUILT_IN_DEFINITIONS, './raft', ['/bin/true']);
  const plan = {
    workloads: ['lin-kv'],
    timeMs: null,
    sizes: [3],
    faults: ['partition', 'pause'],
    electionMs,
    leftOut: {},
  };
  return buildProgramSpec(seed, { system: 'maelstrom', options: { node: './raft' }, definitions }, plan);
}

const chaseOf = ({ schedule }: CompleteSpec) => schedule.find(({ kind }) => kind === 'chase');

it('a scenario that is fitted to another election timeout has the times that a hunt would draw for it', async () => {
  const timesOf = (spec: CompleteSpec): number[] => [
    spec.timeMs,
    chaseOf(spec)?.durationNs,
    Object(chaseOf(spec)?.asked).hops[0].patienceNs,
    spec.simulation?.network.latencyNs.max,
    spec.simulation?.network.troubledUntilNs,
    spec.simulation?.process.downNs.max,
  ];
  await fc.assert(
    fc.property(seeds, timeouts, timeouts, (seed, before, now) => {
      const spec = drawnFor(seed, before);
      fc.pre(chaseOf(spec) !== undefined && Math.abs(now / before - 1) > 0.1);
      expect(findRecordedFailoverMs({ spec })).toBe(before);
      const drawn = timesOf(drawnFor(seed, now));
      for (const [at, time] of timesOf(parseSpec(fitSpecToFailover({ spec }, now))).entries())
        expect((time || 1) / (drawn[at] || 1)).toBeCloseTo(1, 2);
    }),
    { numRuns: 30 },
  );
});

it('every neighbour is a valid spec', async () => {
  await fc.assert(
    fc.property(seeds, timeouts, fc.nat(1000), (seed, ms, n) => {
      for (const spec of [drawnFor(seed, ms), buildScenarioSpec(seed, { bugs: [], timeMs: ms })])
        expect(parseSpec(buildNeighbourSpec(spec, n)).seed).toBe(seed + n);
    }),
    { numRuns: 30 },
  );
});

it('on processes, faults grow with the failover time that the system states, and never shrink', () => {
  const spec = parseSpec({ seed: 1, system: 'etcd', faults: ['kill'] });
  const lengths = ({ timeMs, schedule }: CompleteSpec) => [timeMs, ...schedule.map(({ durationNs }) => durationNs)];
  expect(lengths(fitSpecToFailover({ spec, failoverMs: 500 }))).toEqual(lengths(spec).map((length) => 2 * length));
  expect(fitSpecToFailover({ spec, failoverMs: 2000 })).toBe(spec);
});

it('on processes, neighbours hit the recorded nodes for longer', () => {
  const asked = { target: 'one', order: ['n1', 'n2', 'n3'] };
  const recorded = { nodes: ['n2'] };
  const schedule = [{ kind: 'pause', at: 1e9, durationNs: 1e9, asked, recorded }];
  const spec = parseSpec({ seed: 1, nodes: 3, timeMs: 3000, schedule });
  const tries = [1, 2].map((n) => parseSpec(buildNeighbourSpec(spec, n)));
  expect(tries.map(({ schedule }) => schedule[0])).toMatchObject(
    [1.5e9, 2e9].map((durationNs) => ({ durationNs, recorded })),
  );
});

it('the waits of a round grow with the failover time', () => {
  const pause = { kind: 'pause', at: 1e9, durationNs: 2e8, asked: { target: 'one', order: ['n1'] }, rushNs: 1e7 };
  const schedule = [{ ...pause, round: { number: 1, waitAfterBeginNs: 3e9 } }];
  const spec = parseSpec({ seed: 1, system: 'etcd', timeMs: 5000, schedule });
  expect(fitSpecToFailover({ spec, failoverMs: 500 }).schedule).toMatchObject([
    { durationNs: 4e8, rushNs: 1e7, round: { waitAfterBeginNs: 6e9 } },
  ]);
});
