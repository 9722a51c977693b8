import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import type { ReplayCandidate } from '../../../series/repro/replay-in-simulator.ts';
import {
  buildReplayCandidate,
  planReplay,
  type ReplayPlan,
  searchReplay,
} from '../../../series/repro/replay-in-simulator.ts';
import { Tally } from '../../../series/tally.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { isSameOracle, oracleOf } from '../../../trial/verdict/oracle.ts';
import { seriesLength } from '../../series-length.ts';
import { sharedRunner } from '../shared-runner.ts';

const { runner } = sharedRunner();
const SECOND = 1_000_000_000;

/** A failing trial, as if it had been seen on processes: what clients saw, and when its faults began and ended. */
async function failingPlan(): Promise<ReplayPlan> {
  const recorded = { seed: 1, bugs: ['ack-at-append'], timeMs: 10_000, ratePerSecond: 150 };
  const check = { invariants: false };
  const { verdict, recording } = await simulateTrial(parseSpec({ ...recorded, check, world: 'simulator' }));
  const oracle = oracleOf(verdict);
  if (oracle?.violation !== 'linearizability') throw new Error('the planted bug did not show');
  const beganAtNs = Math.min(...recording.operations.map(({ invokedAt }) => invokedAt));
  const moments = { beganAtNs, shownAtNs: verdict.anomalies[0]?.at ?? null };
  return planReplay(parseSpec(recorded), recording.faults, oracle, moments);
}

describe('a trial on processes, replayed in the simulator', () => {
  let plan: ReplayPlan;
  beforeAll(async () => {
    plan = await failingPlan();
  });

  it('fails the same oracle there, and reproduces exactly', async () => {
    const { found } = await searchReplay(plan, runner, { tally: new Tally(), budgetMs: 300_000 });
    expect(found).not.toBeNull();
    const { spec } = found as ReplayCandidate;
    const first = await simulateTrial(spec);
    const second = await simulateTrial(spec);
    expect(isSameOracle(oracleOf(first.verdict), plan.oracle)).toBe(true);
    expect(second.traceHash).toBe(first.traceHash);
  });

  it('yields no failure if the code is correct', async () => {
    const correct = { ...plan, spec: { ...plan.spec, bugs: [] } };
    const tally = new Tally();
    const enough = new AbortController();
    const onProgress = (): void => void (tally.trials >= seriesLength({ suite: 2, nightly: 6 }) && enough.abort());
    expect(await searchReplay(correct, runner, { tally, signal: enough.signal, onProgress })).toMatchObject({
      found: null,
    });
    expect(tally.finds.size).toBe(0);
  });

  it('starts no candidate after the time limit', async () => {
    expect(await searchReplay(plan, runner, { tally: new Tally(), budgetMs: 0 })).toMatchObject({
      trials: 0,
      found: null,
    });
  });

  it('keeps the faults from the window before the anomaly, at their original times or slightly shifted', async () => {
    await fc.assert(
      fc.property(fc.nat(10_000), (which) => {
        const { spec } = buildReplayCandidate(plan, which);
        expect(spec).toEqual(buildReplayCandidate(plan, which).spec);
        expect(parseSpec(JSON.parse(JSON.stringify(spec)))).toEqual(spec);
        expect(spec).toMatchObject({ world: 'simulator', bugs: ['ack-at-append'], nodes: plan.spec.nodes });
        expect(spec.schedule.length).toBeLessThanOrEqual(plan.schedule.length);
        for (const { kind, asked } of spec.schedule)
          expect(
            plan.schedule.some((own) => own.kind === kind && JSON.stringify(own.asked) === JSON.stringify(asked)),
          ).toBe(true);
        if (which % 2 === 1) return;
        // Without a shift, each starts at its observed time, relative to the start of the window.
        const shown = plan.shownAtNs as number;
        const lengthNs = spec.timeMs * 1_000_000;
        const starts = [3, 6, 12].map((window) => Math.max(0, shown - window * SECOND)).concat(0);
        const fits = (from: number): boolean =>
          spec.schedule.every(({ at }) =>
            plan.schedule.some((own) => Math.max(own.at, from) - from === at && at <= lengthNs),
          );
        expect(starts.some(fits)).toBe(true);
      }),
      { numRuns: seriesLength({ suite: 20, nightly: 60 }) },
    );
  });
});
