import { beforeAll, describe, expect, it } from 'vitest';
import { shrinkSpec } from '../../../series/shrink/shrink.ts';
import type { TrialSize } from '../../../series/shrink/size.ts';
import { describeFailingRun } from '../../../series/shrink/steps/step.ts';
import { SHRINK_STEPS } from '../../../series/shrink/steps/table.ts';
import { type SimulatedTrial, simulateTrial } from '../../../trial/simulate.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { isSameOracle, type Oracle, oracleOf } from '../../../trial/verdict/oracle.ts';
import { buildScenarioSpec } from '../hunt/specs.ts';
import { createScriptedRunner } from '../scripted-results.ts';
import { sharedRunner } from '../shared-runner.ts';

const { runner } = sharedRunner();
const BUG = 'no-dedupe';

async function firstFailing(): Promise<{ spec: CompleteSpec; simulated: SimulatedTrial }> {
  for (let seed = 1; seed < 100; seed++) {
    const spec = buildScenarioSpec(seed, { bugs: [BUG], timeMs: 1000, target: { nodes: 3 } });
    const simulated = await simulateTrial(spec, { details: false });
    if (oracleOf(simulated.verdict) !== null) return { spec, simulated };
  }
  throw new Error(`${BUG} was not found in 100 seeds`);
}

describe('shrinking', () => {
  let spec: CompleteSpec;
  let simulated: SimulatedTrial;
  beforeAll(async () => {
    ({ spec, simulated } = await firstFailing());
  });

  it('produces a smaller trial that fails the same oracle, and repeats bit for bit', async () => {
    const oracle = oracleOf(simulated.verdict);
    if (oracle === null) throw new Error('it does not fail');
    const small = await shrinkSpec(spec, { runner, oracle, budgetMs: 150_000 });
    if (small === null) throw new Error('it did not fail again');
    expect(small.after.operations).toBeLessThan(small.before.operations);
    expect(small.after.faults).toBeLessThanOrEqual(small.before.faults);
    const again = await simulateTrial(parseSpec(JSON.parse(JSON.stringify(small.spec))));
    expect(again.traceHash).toBe(small.traceHash);
    expect(isSameOracle(oracleOf(again.verdict), oracle)).toBe(true);
  });

  it('keeps the smallest trial so far when it is interrupted', async () => {
    const interrupt = new AbortController();
    const sizes = new Set<TrialSize | undefined>();
    const onProgress = (_: string, size?: TrialSize): void => void (sizes.add(size).size > 1 && interrupt.abort());
    const options = {
      runner,
      oracle: oracleOf(simulated.verdict) as Oracle,
      budgetMs: 150_000,
      signal: interrupt.signal,
      onProgress,
    };
    const shrunk = await shrinkSpec(spec, options);
    expect(shrunk).toMatchObject({ after: [...sizes][1], minimal: false, endedEarly: { cause: 'time' } });
  });

  it('returns null for a trial that does not fail', async () => {
    const spec = parseSpec({ seed: 1, world: 'simulator', faults: [], timeMs: 300 });
    const oracle = { violation: 'linearizability', invariant: null } as const;
    expect(await shrinkSpec(spec, { runner, oracle, budgetMs: 1000 })).toBeNull();
  });
});

describe('the steps', () => {
  const planned = buildScenarioSpec(4, { bugs: [], timeMs: 3000 });
  const spec = { ...planned, operations: Array.from({ length: 20 }, (_, count): [number, number] => [0, count]) };

  it('propose only specs that can be run', () => {
    const candidates = SHRINK_STEPS.flatMap(({ propose, efforts }) =>
      efforts.quick ? [...propose(describeFailingRun({ spec }))] : [],
    );
    expect(candidates.map((candidate) => parseSpec(candidate)).length).toBeGreaterThan(50);
  });

  it('find the one pair of operations that matters among twenty', async () => {
    const oracle = { violation: 'linearizability', invariant: null } as const;
    const runner = createScriptedRunner(({ operations }) =>
      [3, 17].every((count) => operations?.some(([, has]) => has === count))
        ? { outcome: 'violation', oracle, execution: { shownAfterNs: 1e9, performed: operations ?? [] } }
        : { outcome: 'pass' },
    );
    expect((await shrinkSpec(spec, { runner, oracle, budgetMs: Infinity }))?.spec.operations).toEqual([
      [0, 3],
      [0, 17],
    ]);
  });
});

describe('a spec that names its operations', () => {
  it('makes clients run exactly those', async () => {
    const base = { seed: 9, world: 'simulator', faults: [], clients: 3, timeMs: 500 } as const;
    const all = await simulateTrial(parseSpec(base), { details: false });
    const chosen = (all.drive?.performed ?? [])
      .filter((_, at) => at % 7 === 2)
      .map(([a, b]): [number, number] => [a, b]);
    expect(chosen.length).toBeGreaterThan(5);
    const some = await simulateTrial(parseSpec({ ...base, operations: chosen }), { details: false });
    expect([...(some.drive?.performed ?? [])].sort()).toEqual([...chosen].sort());
    const none = await simulateTrial(parseSpec({ ...base, operations: [] }), { details: false });
    expect(none.drive?.performed).toEqual([]);
  });

  it('does so without a rate limit too', async () => {
    const base = { seed: 9, world: 'simulator', faults: [], clients: 2, timeMs: 300, ratePerSecond: 0 } as const;
    const spec = parseSpec({
      ...base,
      operations: [
        [1, 4],
        [1, 900],
        [0, 2],
      ],
    });
    const { drive } = await simulateTrial(spec, { details: false });
    expect([...(drive?.performed ?? [])].sort()).toEqual([
      [0, 2],
      [1, 4],
      [1, 900],
    ]);
  });
});
