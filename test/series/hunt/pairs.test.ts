import { describe, expect, it } from 'vitest';
import { BUILT_IN_FAULTS } from '../../../nemesis/registry.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { choosePairs, type FaultPair, isLikely, listFaultPairs } from '../../../series/hunt/pairs/catalogue.ts';
import { drawPairSchedule, pairLengthMsOf } from '../../../series/hunt/pairs/schedule.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { listEffectivePairs } from '../../../series/observed/fault-pairs.ts';
import { withRecordedFaults } from '../../../series/repro/rerun-spec.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

const nodes = ['n1', 'n2', 'n3'];
const ALL_PAIRS = listFaultPairs([...BUILT_IN_FAULTS.values()], nodes.length);
const nameOf = ({ first, when, second, target }: FaultPair) => `${first.name} ${when} ${second.name} ${target}`;

describe('the order of pairs', () => {
  it.each([0, 987_654_321])('has the likely ones first, and then all, from turn %i', (from) => {
    const take = (turns: number) =>
      Array.from({ length: turns }, (_, at) => choosePairs(ALL_PAIRS, from + at, 2)).flat();
    const likely = ALL_PAIRS.filter(isLikely).map(nameOf);
    expect(take(likely.length).map(nameOf)).toEqual(expect.arrayContaining(likely));
    expect(new Set(take(ALL_PAIRS.length - likely.length)).size).toBe(ALL_PAIRS.length);
  });

  it('skips none in a hunt of one node', () => {
    const faults = ['pause', 'kill'];
    const plan = { workloads: ['register'], sizes: [1], faults, timeMs: null, leftOut: {} };
    const hunt: Hunt = { kind: 'processes', world: 'processes', target: { system: 'etcd' }, bugs: [], plan };
    const planned = Array.from({ length: 80 }, (_, at) => buildSeedSpec(5000 + at, hunt)).flatMap(({ schedule }) =>
      schedule.flatMap(({ kind, at, paired }, index) => {
        const first = schedule[index - 1];
        if (!paired || !first) return [];
        const when = at < first.at + (first.lingerNs ?? first.durationNs) ? 'during' : 'after';
        return `${first.kind} ${when} ${kind} ${paired}`;
      }),
    );
    const possible = listFaultPairs([...BUILT_IN_FAULTS.values()], 1).filter(({ first, second }) =>
      [first, second].every(({ name }) => faults.includes(name)),
    );
    expect(new Set(planned)).toEqual(new Set(possible.map(nameOf)));
  });
});

it('faults under other names form the same pairs', () => {
  const copies = [...BUILT_IN_FAULTS.values()].map((fault) => ({ ...fault, name: fault.name.toUpperCase() }));
  const describePair = (pair: FaultPair) => `${nameOf(pair).toLowerCase()} ${isLikely(pair)}`;
  expect(listFaultPairs(copies, nodes.length).map(describePair)).toEqual(ALL_PAIRS.map(describePair));
});

it('every pair has valid parameters, and ends within its time', () => {
  for (const [seed, pair] of ALL_PAIRS.entries()) {
    const context = { seed, nodes, failoverMs: 170, servingMs: 205 };
    const { schedule, endMs } = drawPairSchedule([pair], context);
    pair.first.paramsSchema.parse(schedule[0]?.asked);
    pair.second.paramsSchema.parse(schedule[1]?.asked);
    expect(endMs).toBeLessThan(pairLengthMsOf(context));
  }
});

describe('a simulated pair', () => {
  function buildSpec(name: string) {
    const context = { seed: 1, nodes, failoverMs: 500, servingMs: 600, serviceWaitMs: 9000 };
    const { schedule, endMs } = drawPairSchedule(
      ALL_PAIRS.filter((pair) => nameOf(pair) === name),
      context,
    );
    return parseSpec({ seed: 1, world: 'simulator', nodes: 3, ratePerSecond: 40, timeMs: endMs + 500, schedule });
  }

  it.each([
    ['partition during kill others', 'partition of the leader, during it kill of the others'],
    ['partition during kill same', 'partition of the leader, during it kill of the same node'],
    ['partition after pause leader', 'partition of the leader, after it pause of the new leader'],
  ])('"%s" happens as planned, and counts only if both faults took effect', async (name, sentence) => {
    const spec = buildSpec(name);
    const { faults } = await simulateTrial(spec);
    expect(listEffectivePairs(spec, faults)).toEqual([sentence]);
    expect(
      listEffectivePairs(
        spec,
        faults.filter(({ index }) => index === 1),
      ),
    ).toEqual([]);
  });

  it('may wait for a failover and linger, as in the stored specs of clusters', async () => {
    const drawn = buildSpec('partition during kill others');
    const [first, second] = drawn.schedule;
    const spec = parseSpec({
      ...drawn,
      schedule: [
        { ...first, until: 'failover', durationNs: 9e9, lingerNs: 3e8 },
        { ...second, at: first?.at },
      ],
    });
    const { faults } = await simulateTrial(spec);
    expect(listEffectivePairs(spec, faults)).toEqual(['partition of the leader, during it kill of the others']);
    expect(faults[1]?.facts.leaders).not.toEqual(faults[0]?.facts.leaders);
  });

  it('records an aim that needs neither the first fault nor the recorded nodes', async () => {
    const spec = buildSpec('partition during kill others');
    const [, second] = withRecordedFaults(spec, (await simulateTrial(spec)).faults).schedule;
    const alone = await simulateTrial(parseSpec({ ...spec, schedule: [{ ...second, recorded: undefined }] }));
    expect(alone.faults[0]?.targets).toEqual(second?.recorded?.nodes);
  });
});
