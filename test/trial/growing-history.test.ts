import { expect, it } from 'vitest';
import type { Operation } from '../../history/operation.ts';
import { GrowingHistory } from '../../trial/live/growing-history.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { judgingOf } from '../../trial/verdict/judging.ts';

const STEP_NS = 2e8;

/** Feeds a simulated trial's history to the live judge as it grew. Returns whether it raised an alarm, and the trial's outcome. */
async function judgedLive(workload: string, bugs: string[]): Promise<[boolean, string]> {
  const spec = parseSpec({
    seed: 3,
    world: 'simulator',
    workload,
    bugs,
    timeMs: 4000,
    operationsPerKey: 50,
    faults: ['partition'],
    check: { invariants: false },
  });
  const { recording, verdict, virtualNs } = await simulateTrial(spec, { details: false });
  const history = new GrowingHistory(judgingOf(spec), spec.operationsPerKey);
  for (let now = STEP_NS; now < virtualNs; now += STEP_NS) {
    const isNew = (at: number | null): boolean => at !== null && at > now - STEP_NS && at <= now;
    const changed = recording.operations.flatMap((one): Operation[] => {
      if (isNew(one.completedAt)) return [one];
      return isNew(one.invokedAt) ? [{ ...one, outcome: 'info', result: null, error: null, completedAt: null }] : [];
    });
    if ((await history.add(changed)) !== null) return [true, verdict.outcome];
  }
  return [false, verdict.outcome];
}

it.each(['register', 'set', 'queue', 'lock', 'list-append'])(
  'no prefix of a correct %s history raises an alarm',
  async (workload) => {
    expect(await judgedLive(workload, [])).toEqual([false, 'pass']);
  },
);

it('a stale read is found before the history ends', async () => {
  expect(await judgedLive('register', ['follower-read'])).toEqual([true, 'violation']);
});
